// Package survey decides whom the node asks for lists of ATXs after it has missed gossip, and for how long
// (docs/design/signing.md). An identity is cancelled if the node overlooks one of its ATXs, so a survey waits for every
// peer that it has asked, until waiting longer is useless.
//
// A Survey is a state machine without I/O, clock or goroutines. One actor passes each Message to Step, and carries out
// the effects in their order. If an effect fails, the actor drops the survey.
//
//	Listing ─► ListingNewEpoch ─► Choosing ─► Confirming ─► Reconfirming ─► Done
//	                                │  ▲
//	                                ▼  │
//	                              Relisting ◄─► Pausing
//
// ListingNewEpoch is skipped unless an epoch has begun meanwhile. Without the list of a witness, the survey ends before
// Choosing, as Done or as Fruitless. A gap ends it in any state.
//
// A witness is a peer that has the recent ballots of the network. A gap is a time in which the node may have missed
// gossip. A poll asks several peers for the same epochs, and has the state of each of them.
//
// Invariants:
//   - ReportWitnessed follows only when witnesses have delivered the last two epochs, and each older one that needs it.
//   - After a gap, nothing is reported or recorded.
//   - A peer has at most one task at a time, and no task outlasts the state in which it began.
package survey
