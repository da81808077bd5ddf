// Package strict has the numbers of the strict rules, which keep one dishonest participant from stopping a network or
// from taking its rewards (spec 10). A network has them from one epoch on. go-spacemesh does not know them.
//
// The packages of the protocol apply the rules. This package says when they apply, how many ticks and slots count, and
// how a number of slots compares with the weight that a node knows.
//
// Invariants:
//   - The zero value of Rules never applies.
//   - Whether a rule applies depends only on the epoch of the object, and never on the clock.
//   - A Claim depends on the ATXs that a node knows. So it decides only how the node weighs and votes, and never
//     whether it accepts a ballot.
//   - No rule makes an object a proof of malfeasance.
//
// Terms:
//   - A slot is the right to one vote and one share of a reward. An identity's weight is divided among its slots.
//   - A declaration is the beacon and the number of slots in an identity's first ballot of an epoch.
//   - The fair number of slots is the identity's share of all slots of the epoch.
package strict
