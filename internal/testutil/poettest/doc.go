// Package poettest is a PoET in memory for tests: it collects members, closes a round and proves it.
//
// It also has the formats in which the reference server stores rounds. They have vectors, but no program reads them.
package poettest
