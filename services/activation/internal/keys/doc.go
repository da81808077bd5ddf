// Package keys is the part of activation that holds the keys of identities. No key leaves it.
//
// A Keyring has the keys, and is all that the other parts of the service see: which identities are
// local, which of them this process holds, and signatures, each of which passes package guard.
//
// The Holder changes the Keyring and serves it on the bus. It holds the leases of the identities
// that package sharding assigns to this process, and none while package installation finds that the
// node may be a copy. It adds key files, imports and retires keys with their records (package
// records, ADR 0025), and writes the audit.
//
// Invariants:
//   - No lease is acquired before the first check of the installation has succeeded.
//   - An identity's worker has ended before its lease is resigned.
//   - An imported key file is written after its records, because a process that finds it signs.
//
// Failure: while Postgres is unavailable, the trust windows of the leases end, and with them signing.
package keys
