// Package payout pays each row of a list exactly once, through a node's public API.
//
// [ReadCSV] reads the rows, [Open] checks them and returns a [Batch], and [Batch.Run] pays. The program, the node or
// the machine may stop at any time: opening and running the batch again resumes it.
//
// A network executes at most one transaction for each nonce of an account. So the package keeps three rules:
//
//   - A transaction is in the account's journal, on disk, before a node sees it. Until its nonce is used, only the same
//     payment is submitted with that nonce.
//   - A row gets a new nonce only when its earlier transactions have failed, and a node with reliable finality reports
//     that as final.
//   - Nothing is signed while the account has used a nonce that the journal does not explain.
//
// A row is known by its batch's name, its recipient and its amount. The name of the file and the order of its rows do
// not matter.
package payout
