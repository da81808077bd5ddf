// Package gospacemesh reads and writes the two SQLite files of a go-spacemesh node.
//
// state.sql has the history of the network. StateLayout describes its tables, and FillState writes a history into an
// empty one that go-spacemesh has created. local.sql has the progress of each identity towards its next ATX: the
// initial proof, the challenge, the registrations with PoETs, and the finished NIPoST. A Node reads what both files
// have of an identity.
//
// go-spacemesh v1.8 gives ATXs of version 2 other ids than the draft that Smeshery has. Such an ATX is called final.
//
// Invariants: a Node only reads. FillState never replaces a history, and leaves the file either empty or complete.
//
// In the descriptions of tables, col has the name of a column in recordings, and then its other names in the file.
// Maybe has the SQL value that stands for a column which the file lacks.
package gospacemesh
