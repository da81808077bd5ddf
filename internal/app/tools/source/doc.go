// Package source reads the data of another node: a recorded network (a directory with a
// manifest.json and gzipped JSON lines) or a go-spacemesh database (state.sql). Both implement
// Source: the encoded objects, with the values that the other node derived from them.
// A Snapshot is such a database that is read in bulk, and WriteDatabase writes one.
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
//   - A row's Place is its file and line, for messages.
//   - A database is opened read-only, and no files are created next to it.
//   - The network's parameters are those of a preset with the overrides of the manifest (spec 09
//     §11). An unknown key that could matter to the protocol is an error.
package source
