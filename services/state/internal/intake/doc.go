// Package intake validates and stores the objects that arrive: transactions from gossip,
// from fetches and from clients, and blocks.
//
// Transactions are validated in batches. A batch costs one query for the stored ones, one
// for the accounts that are not in the cache, one pass of batched signature checks, and
// one transaction for the new rows.
//
// The Sweeper bounds the transactions that are stored and never executed. Republish repeats the gossip of the
// transactions of local clients.
//
// Repeats are idempotent: objects are stored by their hash, and looked up before they are
// validated. Only a broken rule counts against a peer; internal failures are returned as
// errors.
//
// A transaction's principal is the account that pays for it. A transaction is stored with a header once it is verified,
// and otherwise as raw bytes; mempool.Stored orders these states. The pool is the mempool.
package intake
