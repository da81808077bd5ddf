// Package activation has the queries of other services on activation's tables: the feeds of
// ATXs and of malicious identities, ATXs by id, and what users see.
//
// Feeds are in the order of commits (docs/data.md): a follower that has read up to a sequence
// number misses no earlier row.
package activation
