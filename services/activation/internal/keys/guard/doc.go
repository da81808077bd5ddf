// Package guard holds the keys of identities and signs with them, once for each slot.
//
// An identity that signs two messages for one slot (two ATXs of an epoch, two ballots of a layer) is malicious to
// the network for ever. The guard prevents that with two copies of a signing.Record for each identity: a row in
// Postgres, and an entry of the journal beside the keys. Every operation has the same steps:
//
//	lock the rows ─► lock the journal ─► merge both ─► decide ─► sync the journal ─► commit rows and audit ─► sign
//
// A change has an entry for each identity of an operation, with both copies (row and file) and their merge. A record
// has marks for the slots that were signed, and a reason, which implies its state: active, listening, halted or
// retired. A copy is in its place if it is on the same storage as when it was last verified.
//
// Either copy may be lost or set back: the next operation restores it from the other. Reconcile does that for
// identities that do not sign. docs/design/signing.md has the states, and what each accident costs.
//
// Both copies may be old. A process cannot tell a crash from a snapshot of the whole machine that was set back, so it
// signs nothing new in the layer in which it started. If it can see that neither copy is in its place, the identity
// halts, because the originals may still be in use.
//
// The network is the third witness. A signature that the record does not explain halts the identity (Witness), and an
// identity without a complete history listens for such signatures before it signs. If the halted identity
// was active, the other signer may be a clone of this node, so all active identities halt.
//
// Slots are not the only rule. An ATX must build on the last one in the record, which nothing removes. Nothing is
// signed ahead of the clock, so no request can close the slots of the future.
//
// Replicas have a journal each, and Postgres orders their signatures (docs/design/signing.md). A journal follows the
// rows within seconds. When Postgres may have lost rows, a replica treats that like its own start.
//
// Batches. Thousands of requests use one transaction and one sync, and each has its result. In a batch the first
// request for a slot wins.
//
// Ownership. The transaction compares the term of the identity's lease, and holds a shared lock on the lease. Safety
// does not depend on that: processes that both assume that they hold an identity still take turns at its record.
//
// Failure: after any error nothing is signed, and a retry is harmless. After a crash the slot may be recorded, and
// then a retry signs the same bytes only.
//
// Further terms:
//   - The reasons: Guarded is active. NoHistory, Imported, DatabaseMoved, and an operator's Confirmed and
//     NetworkStopped listen. Copied, OtherSigner and SuspectedClone are halted. Exported, Superseded and Malicious are
//     retired. Since is when a record got its reason.
//   - A slot's Major is its epoch or layer. A closed slot can no longer be signed. A link is an ATX's epoch and ID.
//   - A claim is a request for a signature with its decision, and a sighting is a signature that came from the network.
//   - The incarnation of Postgres changes whenever it may have lost rows. The stamp is a random name of the journal.
//     Adopting the journal accepts its current place. A node is replicated if other processes may share its database.
package guard
