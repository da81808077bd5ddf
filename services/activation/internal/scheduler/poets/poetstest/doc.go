// Package poetstest has a PoET for tests that move the clock by hand: its rounds end at
// their time, and need nearly no work.
package poetstest
