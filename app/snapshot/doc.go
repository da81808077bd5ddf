// Package snapshot starts a node from the history of another one, and writes that history. A snapshot is a SQLite
// file in Smeshery's format or go-spacemesh's state.sql, and may be compressed with zstd (docs/design/scale.md).
// Package historyfile reads both, so the steps of an import are the same for both.
//
//	Import: no history here? ─► mark ─► download ─► SHA-256 ─► decompress ─► genesis, sample ─► disk space ─► Load
//	Load:   chain of layers ─► mark ─► drop indexes ─► rows, in batches ─► indexes ─► lists ─► unmark
//
// The mark is a schema that says that an import is unfinished. The tip is the last layer whose hash continues the
// chain. A workspace is the directory for the download and its decompressed copy.
// The services' own writers store the rows, with the credentials of the database's owner.
//
// Invariants:
//   - The schema snapshot_import exists from before the download until after the last index. No node starts
//     meanwhile (bulk.CheckComplete). Only while it exists is any history deleted, so only the history of an import.
//   - Each batch and each index commits with the record of its progress. After a kill the same import resumes, and
//     the import of another snapshot starts again.
//   - Tables about local identities are neither read by Export nor changed by Load.
//   - The id of each loaded object is the hash of its bytes.
//
// To claim a database is to migrate and mark it. Progress is reported as a step, the amount that is done, and the
// total, which is 0 if it is unknown. A meter is a reader that reports it.
package snapshot
