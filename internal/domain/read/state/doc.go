// Package state has the queries of other services on state's tables: the feed of blocks, bodies
// of blocks and transactions, applied layers, versions of accounts, rewards, and results of
// transactions.
//
// The rows of a layer are committed in one transaction. For a consistent view across several
// queries, run them in one repeatable-read transaction.
package state
