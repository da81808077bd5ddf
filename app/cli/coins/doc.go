// Package coins is a client of a node's public API for wallets: it reads accounts, submits transactions, and waits for
// their results.
//
// Amounts are in smidge. An account is spawned once, and each of its transactions then has the next nonce. A Vault
// belongs to an owner, an account of which several keys must sign. A Drain has the steps that take coins from a vault,
// and collects the signatures for them.
package coins
