// Package attacks reports the identities that exploit a flaw of the protocol, in the log and in a metric. The problem
// NetworkAttacked shows that metric. docs/security.md describes each attack.
//
// Invariants:
//   - An attacker can make any number of identities, so only the first few of each attack are logged, and get a series
//     of their own.
//   - A report never changes the verdict on a message.
package attacks
