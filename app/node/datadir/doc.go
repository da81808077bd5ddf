// Package datadir prepares the data directory of a node in one process. The first start
// creates the identities' keys, a wallet for the coinbase and the network's settings; later
// starts load them.
//
//	network.json   what identifies the network and its history, as a configuration file
//	stopped        when the node stopped, and thus how far its history reaches
//	failure        the error with which the last process has exited, if it has
//	identities/    a key file for each identity
//	wallet.json    the coinbase's wallet, without a password, as smcli writes it
//	seed           selects which labels of PoST proofs are verified
//	LOCK           held while a process uses the directory
//
// Invariants:
//   - Nothing but the file failure is written before all settings were checked.
//   - Nothing is written in the data directory of a go-spacemesh node, and no key is taken from one.
//   - network.json is written last, atomically: without it the next start creates a network
//     again, with the existing keys and wallet.
//   - Key files and wallets are never overwritten or removed.
package datadir
