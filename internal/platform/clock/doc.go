// Package clock waits for times of a wall clock, which a test can control.
//
// Invariant: a wait reads the wall clock at least every second, so that a clock that is
// set, or a machine that was suspended, delays it by a second at most.
//
// Pauses are no times of the wall clock. Timer.Sleep and Timer.Every call the functions of package actor, unless a test
// has passed its own Timer.
package clock
