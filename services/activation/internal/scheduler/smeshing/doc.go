// Package smeshing publishes an ATX in each epoch for each identity whose lease this process holds (spec 04 §4–5, §12,
// §20). The Smesher runs one worker for each of these identities. A worker prepares once, and then makes attempts:
//
//	prepare:  PoST data ─► initial PoST proof
//	attempt:  challenge ─► registrations ─► PoET proof ─► PoST proof ─► ATX: validate, sign, store, gossip
//
// The challenge names the ATX's publish epoch, the identity's previous ATX and a positioning ATX. The worker registers
// its hash with the PoETs in the window, which is the time shortly before their round starts. When the round ends, it
// chooses the best PoET proof, and proves its PoST data against that proof. The PoETs and the times of their rounds are
// the identity's schedule, which changes only between two challenges (docs/design/storage.md).
//
// The results of these steps are the identity's progress. Each result is committed in a transaction that is fenced by
// the lease. An attempt loads the progress and does the missing steps, so after a failure, or in another process, it
// builds the same ATX byte by byte. The backup is a file beside the keys with the progress that cannot be made again.
// It repairs a database that was restored to an earlier state.
//
// Two ATXs for one epoch, or with one predecessor, cancel an identity forever. The guard (package guard) refuses to
// sign the second one, and a worker takes care never to need that signature:
//
//   - It builds at most one challenge for a publish epoch.
//   - It validates and backs up an ATX before it is signed, and never drops a signed ATX.
//   - It concludes that an ATX does not exist only when the node is synced, and waits for a signed ATX that is missing.
//   - While the identity may not sign, the unsigned ATX is withheld, and the next challenge builds on it.
//
// An identity that misses the start of a round loses an epoch. So timeouts and pauses shrink as the round approaches
// (docs/design/consensus.md), and each PoET is asked in a goroutine of its own. A panic restarts only its worker.
//
// A worker has three parts: its store (progressStore), its backup (backupFile), and its status (reporter), which shows
// operators the current step. All embed the identity, which embeds the Smesher. The Smesher has what workers share: the
// clock, the search for a positioning ATX, and batchers, which merge the calls of many workers into one.
//
// Further terms:
//   - A nipost is the PoST proof for a challenge. A challenge's Ref names its chosen PoET proof. Ticks measure the work
//     in a PoET proof, and the highest ATX is the ATX with the most ticks in its chain.
//   - The commitment is the ATX to which PoST data is bound. A certifier exchanges a PoST proof for a certificate,
//     which a PoET accepts in place of a proof of work.
//   - A term numbers the holders of a lease. A fenced transaction fails if the term has changed.
//   - throttled runs database work for a few identities at a time, and repeats it if it hangs. Its text argument, like
//     the text argument of fencedTx, only names the step. The text argument of emit gives a repeated event the same ID.
//   - Urgent work is what must be done before a challenge can be registered. Requests to PoETs wait briefly for it.
//   - A failpoint does nothing, except in tests, which simulate a crash there.
package smeshing
