// Package coins is a client of a node's public API for wallets: it reads accounts, submits
// transactions, and waits for their results.
package coins
