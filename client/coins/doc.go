// Package coins is a client of a node's public API for wallets: it reads accounts, submits transactions, and waits for
// their results. To make many payments, use [github.com/smeshery/smeshery/client/payout].
//
// Amounts are in smidge. An account is spawned once, and each of its transactions then has the next nonce. A Vault
// belongs to an owner, an account of which several keys must sign. A Drain has the steps that take coins from a vault,
// and collects the signatures for them.
//
// A transaction is first planned, and signed only after its Cost has been shown. The Cost never depends on the node.
//
// An Account has its Balance and its Executed nonce as of the last applied layer. Pending and Nonce are the same two
// after the transactions that still wait for a block.
package coins
