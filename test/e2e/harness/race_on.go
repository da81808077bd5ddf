//go:build race

package harness

// race is whether the tests were built with the race detector.
const race = true
