// Package keys is the part of activation that holds the keys of identities. A key leaves it only encrypted, for
// another replica or in a backup (package backups).
//
// A Keyring has the keys, and is all that the other parts of the service see: which identities are
// local, which of them this process holds, and signatures, each of which passes package guard.
//
// The Holder changes the Keyring and serves it on the bus. It holds the leases of the identities that package sharding
// assigns to this process, except retired ones. It adds key files, moves identities with their records
// (package transfer, docs/design/signing.md), passes on what the network has of them, and writes the audit. It also
// compares the key files with the keys in memory, and on request writes those again that have lost their file.
//
// A key is imported in two requests. The first returns a ticket, which stands for the identity's state on this node.
// The second brings the sealed key with that ticket, so an old request cannot be replayed.
//
// Invariants:
//   - No lease is acquired before the guard has compared both copies of the identity's signing record.
//   - An identity's worker has ended before its lease is resigned, unless the disk hangs.
//   - A key file is written after its record.
//
// Failure: while Postgres is unavailable, the trust windows of the leases end, and with them signing. Without NATS,
// a writable journal or the right clock, the Holder leaves its identities to other replicas. It also does so if its
// work hangs, or if its identities are stalled and those of another replica are not.
//
// The shard is the identities that this process should hold. The journal is the file with the signing records, and its
// stamp is a random text that no copy of it has. A signing state works unless it is halted or retired. A recipient is
// this replica's key pair, for which other replicas seal the key files that it lacks.
package keys
