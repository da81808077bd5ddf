// Package health records what is wrong in a process, at the place and the time at which it goes wrong.
//
// A process has one Board. Code writes to it through the Reporter that its logger carries, in one of four ways:
//
//	Report, Attempt   the outcome of work that is retried    ends when the work succeeds
//	Set               a condition that the caller observes   ends when the caller says so
//	Watch             conditions that a function computes    end when it no longer returns them
//	Event             something that has happened            ends some time after the last one
//
// All but events also end with the context of their Reporter, so a loop that has stopped leaves no failure behind.
// A logger without a Reporter records nothing.
//
// Each finding has a Code. Package problems says what a code means, and when it is an alert.
package health
