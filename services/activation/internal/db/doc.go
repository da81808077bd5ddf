// Package db has activation's tables: their migrations, and the statements that read and
// write them for whole batches.
//
// The tables of ATXs and of malicious identities are feeds: each row has a sequence number, by which other services
// follow them. The Heads are the highest of these numbers. A post is one identity's share in an ATX; only a merged ATX
// has several. A recovery from a checkpoint archives the tables in another schema, and preserves the ATXs that local
// identities build on, to be validated again.
//
// Reading. A Loader collects the queries of a batch and sends them in one round trip.
// Results arrive through callbacks, which are not called for absent rows.
//
// Writing. Changes is everything that a batch stores, in one transaction that holds the
// lock of the feeds (LockTx). Rows get their place in a feed under that lock until the
// commit, so that a feed never shows a row below one that a follower has read
// (docs/design/services.md).
//
// Unsigned values of 64 bits are stored as the same bits in a bigint and never compared
// in SQL.
//
// Married identities form a set, and may publish one merged ATX together. A Suspect names identities that an ATX of
// version 2 has shown to be malicious. An ATX from a checkpoint has no blob (its encoded bytes).
package db
