// Package backups writes the backups of a node's identities (docs/design/signing.md).
//
// Each replica writes one at its start, after each interval, on request, and soon after a key, an option or a
// retirement has changed. It stores the result in the table backups, from which the gateway knows which keys are in a
// backup.
//
// Invariants:
//   - The recipients and the destination come only from the settings of this process, and never from a request.
//   - It writes nothing while the newest backup has a key that the node has lost. So an empty node cannot bury the
//     backup from which it must be restored, and a second node cannot use the same destination.
//   - A key counts as backed up only if its backup was read back recently, from another file system than its own.
//
// Failure: a destination that fails or hangs never delays signing.
package backups
