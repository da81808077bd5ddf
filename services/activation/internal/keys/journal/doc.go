// Package journal stores the signing records of identities in a file beside their keys. It is the second record;
// Postgres has the first (docs/concepts/signing.md).
//
// The file is a header and frames, each with a checksum. A frame has the records that one batch of signatures
// changed, and is synced before any of them is computed. Since records merge in any order, reading is merging all
// frames, and an incomplete last frame is ignored. When the file has grown, it is replaced by one with a single frame.
//
// Processes that share the directory take turns by a lock. Each reads what the others have appended before it
// decides, so the file alone prevents two signatures for a slot, even for processes with different databases.
//
// The header names the inodes and the birth times of the file itself, of its directory, and of its anchor, which is an
// empty directory that is removed when the file is replaced. A file that was copied,
// linked elsewhere or restored has others, and is then not in place: its records are true, but newer ones may exist.
// The header also names the database that has the other copy of the records, and the NATS servers on which the other
// replicas are.
//
// Invariants:
//   - When Update returns nil, all that was read and put is on disk.
//   - A process forgets no record that it has read. If the file loses one, the file is not in place.
//   - Only Adopt turns a file that is not in place into one that is.
//   - A file with another version, or an unknown field, reason or kind of slot, is refused, and stays as it is.
//
// A place is such a set of inodes and times. To adopt a file is to accept it as the original; a file that was not in
// place then gets a new random stamp. An entry is one identity's record in a frame, and its marks are the slots that it
// has signed. A Journal's known records are all that it has read or written. Its field read is its position in the
// file: resetting that makes the next access read the whole file, and a write before then replaces the file.
package journal
