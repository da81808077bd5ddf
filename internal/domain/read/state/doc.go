// Package state has the queries of other services on state's tables: the feed of blocks, bodies
// of blocks and transactions, applied layers, versions of accounts, rewards, and results of
// transactions.
// The lists of the API come from extra tables, to which state adds the applied layers a little later. A layer is listed
// once these tables have it. Rows of later layers are late: a list reads them from the main tables, and joins both
// parts. A cursor is the last row of a page, and is cached so that the next page need not skip all rows again.
//
// The rows of a layer are committed in one transaction. For a consistent view across several
// queries, run them in one repeatable-read transaction.
package state
