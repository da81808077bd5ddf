// Package verifying is the pool that verifies the PoST proofs of ATXs (spec 02 §9, docs/design/storage.md).
//
// Proofs wait in a bounded queue for each priority. A worker takes a few of the most urgent
// ones of all callers, and computes their labels side by side in one kernel. While the
// process proves, fewer workers run. Workers exist only while proofs wait.
package verifying
