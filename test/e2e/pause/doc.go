// Package pause shifts the clock of a standalone network by a night, a month and a year, and requires that the network
// pays again within five minutes, with its balances. `make e2e SUITE=pause` runs it.
package pause
