// Package jsongw serves the public services as JSON over HTTP, in process and in the
// format of go-spacemesh (spec 09 §9).
//
// Each request is charged to a budget, which limits the memory of all calls and lets only a few compute at a time. A
// call that may compute has a turn.
package jsongw
