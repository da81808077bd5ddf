// Package eligibility is the hare eligibility oracle: how many committee seats an
// identity has in a layer and round, and whether a claimed count is valid (spec 05 §2).
// Hare and block certification share it. strict.go has what the strict rules add (spec 10 §7).
//
// Invariants:
//   - A count is the first point where the distribution exceeds the VRF fraction. The
//     distribution need not be monotone in its last bit; the binary search in a table
//     gives the same result as a linear search.
//   - A cached active set is not computed again until the node becomes synced.
//   - Memory is bounded: five active sets of one bit for each ATX, and a fixed number of tables.
//
// An Oracle belongs to one goroutine.
package eligibility
