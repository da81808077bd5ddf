// Package testnetcmd has the command testnet, which runs several nodes on this machine. Its subcommands reach the
// running network through a socket in its directory. Package testnet does the work.
package testnetcmd
