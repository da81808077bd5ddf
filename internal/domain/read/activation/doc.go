// Package activation has the queries of other services on activation's tables: the feeds of
// ATXs and of malicious identities, ATXs by id, and what users see.
//
// Feeds are in the order of commits (docs/design/services.md): a follower that has read up to a sequence
// number misses no earlier row.
//
// The types of disks and PoST data are in package farm.
//
// A cursor is the last row of a page of a list. It is cached for one version of the rows, so that the next page need
// not skip all earlier rows.
package activation
