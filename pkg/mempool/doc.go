// Package mempool decides which transactions to store, relay and propose, and computes
// the transactions of a block and their order (spec 07 §13–§15).
//
// A transaction is pending while it is verified, and its account has not used its nonce or a higher one. Nonces may
// have gaps, so executing a transaction voids all pending ones with a lower nonce.
//
// Pool has two views of each account. The list is go-spacemesh's: at most MaxNonces transactions that the balance
// covers. It decides the verdicts on the transactions of peers, and fills proposals. The queue has every pending nonce.
// It decides what local clients are told, and what they may submit. Under the strict rules, it limits gossip too.
// Reload and Rebuild load both from the database.
// As in go-spacemesh, a transaction that has arrived only with a block is in neither until its account is loaded.
//
// A node may propose any transactions, but the content of a block is consensus:
// BlockTxs returns the same list in every node. Under the strict rules FairBlockTxs does, in which the proposals take
// turns by their weight. Each nonce of a payer gives a place, and a place is filled with the payer's lowest nonce.
//
// A Pool has no I/O: results contain what to store, and a Snapshot is the input from
// the database. After a failed write, the pool must be rebuilt.
//
// Invariants:
//   - Per account, nonces are ascending, and every post balance is the previous one
//     minus the transaction's spending.
//   - A transaction is in the index if and only if it is in its account's list.
//   - Candidates never offers a transaction without the lower ones of its queue that the balance covers.
//   - A Tx in the pool never changes.
//   - No output depends on the iteration order of a map.
package mempool
