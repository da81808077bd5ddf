// Package backup has the files in which a node backs up its identities (docs/design/signing.md).
//
// An Archive has every key file with its signing records and options. It is JSON, encrypted with age. The node cannot
// decrypt it, so an Index beside it lists the public keys. A Destination is a directory or a bucket with such pairs,
// which are numbered, so that a wrong clock cannot change their order.
//
// Invariants:
//   - An index is written only after its archive has been read back.
//   - A backup is deleted only if a newer one has all its keys, for all its recipients.
//   - All records in an archive are marked as stale, so that none is taken for an export.
package backup
