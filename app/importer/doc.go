// Package importer imports the identities of a go-spacemesh node from its data directory:
// keys, signing records, progress towards the next ATX, and PoST data.
//
//	Read (each directory) ─► Unite ─► activation.Transfer.Import (one transaction) ─► Expect ─► RenameKey ─► Place
//
// On the old machine, without a database, the same records become a file for a node that runs elsewhere
// (docs/design/storage.md):
//
//	Read ─► Unite ─► FindStorage ─► Pack ─► RenameKey ─► Manifest.Encode ─► kubectl, or Unpack ─► ImportKey
//
// A Plan is what Read has found in one old directory. A slot is one occasion to sign, such as the ballot of a layer.
// The records of an identity have the hash that it has signed in each slot; in a closed slot it signs nothing. Its
// progress is how far its next ATX is: the challenge, the registrations with PoETs, a PoET proof, and the NIPoST.
//
// Invariants:
//   - The old directory is only read, except that its keys are renamed before they are stored here.
//     PoST data is used in place, or moved within a file system, but never copied or deleted.
//   - The signing records and the progress are committed before a key is stored: no key is ever
//     used here without its signing records.
//   - Every step can be repeated after a crash at any point.
//
// A node does not record everything that it signs (hare messages, beacon votes, proposals and
// certify messages of the current layer). Therefore these slots are closed up to the
// current layer and the current epoch. Nothing later can have been signed.
//
// An older copy (Options.Older) is a directory whose node ran on after the copy was made. A final ATX has version 2 as
// go-spacemesh v1.8 defines it, which Smeshery cannot validate.
package importer
