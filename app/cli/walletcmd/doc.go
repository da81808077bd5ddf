// Package walletcmd has the command wallet, which manages accounts and sends coins.
//
// A wallet is an encrypted file with a mnemonic and the keys of accounts. An account must be spawned before it can
// send. A vault releases its coins over time; to drain it, enough of its keys must sign. The HRP is the prefix of a
// network's addresses. Package coins builds the transactions.
package walletcmd
