// Package clock waits for times of a wall clock, which a test can control.
//
// Invariant: the wall clock is read at least every second, by each wait or once for all of them (Jumps). So a clock
// that is set, or a machine that was suspended, delays a wait by a second at most.
//
// Pauses are no times of the wall clock. Timer.Sleep and Timer.Every call the functions of package actor, unless a test
// has passed its own Timer.
package clock
