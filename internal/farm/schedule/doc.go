// Package schedule has the PoET schedules of a node, and the rules by which an identity follows one
// (docs/design/storage.md). A schedule is a group of PoETs with the same phase shift and cycle gap (spec 04 §4).
//
// An identity has two schedules at a time, which differ only during a change:
//
//	Set.Current   the schedule of its stored challenge, whatever has been configured or chosen since
//	Set.Next      the schedule of its next challenge
//
// The package is pure, so that activation and the gateway derive the same from a State.
package schedule
