// Package proposal implements the rules for ballots and proposals: the number of slots
// of an ATX, their layers, the active set, building a proposal, and validating received
// ones (spec 06 §4–§7). strict.go has what the strict rules add (spec 10 §4, §6).
//
// It has no I/O. A Validator reads the state of the node through World, which the
// caller implements with its database, the tortoise and the network.
//
// Invariants:
//   - Checks run in the order of spec 06 §7; the first that fails determines the result.
//   - There are three kinds of errors: a broken rule (RuleError), a missing object, or
//     an internal error. Only the first can lead to Reject.
//   - A ballot without slots is rejected before a division by their number.
//
// A slot, or eligibility, is the right to one vote in an epoch, and its VRF proof selects the layer. The active set
// lists the ATXs whose weight shares the slots of an epoch. An identity's first ballot in an epoch is its reference
// ballot: it declares the beacon, the active set and the number of slots, and later ballots refer to it.
package proposal
