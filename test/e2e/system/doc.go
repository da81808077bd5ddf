// Package system tests one standalone node with the commands that users run, and checks what users see. It kills and
// restores the node, takes its servers away, pays from a wallet, and replays recorded networks. Each file has one
// scenario. `make e2e SUITE=system` runs them.
package system
