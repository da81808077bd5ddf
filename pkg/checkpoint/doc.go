// Package checkpoint writes and reads snapshots of accounts, ATXs and marriages, from
// which nodes restart with a new history, and finds the local ATXs that a node must
// preserve (spec 07 §11).
//
// Write streams a file from database rows. Read validates and decodes a file from any
// source, as a stream, too. It checks the schema of go-spacemesh, so that both reject the same
// files. Preserve searches the graph of a node's ATXs.
//
// Invariants:
//   - Read accepts every file of Write; an ATX is never written twice.
//   - The memory of Read does not grow with the file, and the memory of Write only with the marriages.
package checkpoint
