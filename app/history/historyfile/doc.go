// Package historyfile opens the files that have the history of a node. There are three formats:
//
//   - a recording of a network: a directory with a Manifest, and with gzipped JSON lines for each kind of row;
//   - a snapshot in Smeshery's format (sql/smeshery.sql, docs/design/scale.md), which WriteSnapshot writes;
//   - go-spacemesh's database, state.sql, which package gospacemesh describes.
//
// The last two are SQLite files. A Snapshot reads either of them in bulk, and can write a checkpoint from it. The posts
// of an ATX are its identities with their units. They follow from its blob, unless it is merged or is from a
// checkpoint.
//
// Invariants and failure handling:
//   - Memory does not grow with the history, except for recorded files that must be sorted.
//   - Open validates the format of the whole source. It parses every line of a recording and compares the number of
//     rows with the manifest, or it checks that a database has all columns. What it finds is a *history.Error.
//   - A snapshot with an unknown version is a *history.VersionError.
//   - A recording has the parameters of a preset, with the overrides of its manifest (spec 09 §11). An unknown key
//     that could matter to the protocol is an error.
//
// In the tables of a format, col names a column, and stored gives its name in recordings and then its name in the file.
// A wedding is the ATX in which identities have married.
package historyfile
