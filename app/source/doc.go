// Package source reads and writes the history of a node in files. A Source has the encoded objects, with the values
// that the node derived from them. There are three kinds of sources:
//
//   - a recorded network: a directory with a manifest.json and gzipped JSON lines;
//   - a snapshot in Smeshery's format (sql/smeshery.sql, ADR 0083), which WriteSnapshot writes;
//   - go-spacemesh's database, state.sql. FillState writes a history into an empty one that go-spacemesh has created.
//
// The last two are SQLite files. A layout says where a Format has its rows, and one reader decodes and validates the
// rows of both. A Snapshot is that reader for use in bulk.
//
// Rows are streamed in the order in which a replay needs them: ATXs by publish epoch and time of
// receipt, all others by layer or epoch. Memory does not grow with the source, except for
// recorded files in another order, which are sorted in memory.
//
// Invariants and failure handling:
//   - Open validates the format of the whole source: it parses every line of a recording and
//     compares the number of rows with the manifest, or checks that a database has all columns.
//     A truncated or altered source is an *Error with the file and line, or the table and
//     column.
//   - A snapshot with an unknown version is a *VersionError. One whose rows are out of order is an *Error.
//   - A file that is written gets its name only when it is complete.
//   - A row's Place is its file and line, for messages.
//   - A database is opened read-only, and no files are created next to it.
//   - The network's parameters are those of a preset with the overrides of the manifest (spec 09
//     §11). An unknown key that could matter to the protocol is an error.
package source
