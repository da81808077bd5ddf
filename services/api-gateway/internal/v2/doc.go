// Package v2 serves spacemesh.v2alpha1 and spacemesh.v2beta1 (spec 09 §3, §4). The
// messages of both have the same encoding, so the services of v2beta1 convert them and
// use the handlers of v2alpha1.
//
// A list needs two queries (internal/domain/read): one for the page, one for the version of the
// cached cursors. Streams read past rows by key, a page at a time, and never hold a
// database connection while a client is slow. Each stream fills in a flow, which sends the stored rows. If the client
// watches, the flow also sends the matching events of package live.
//
// A stream reads and computes only while it has a turn of package budget, which shares the processor among clients. A
// cursor remembers where a page has ended, so that the next page need not skip all rows before it.
package v2
