// Package consensus is the service that agrees on layers: it validates ballots, stores
// certificates and beacons, counts votes with the tortoise, and makes the state follow
// (spec 05, spec 06).
//
// It owns the Postgres schema "consensus" and serves the subjects of
// internal/contract/consensus*.go. All state in memory is rebuilt from Postgres at start; a
// message is stored before it is acknowledged.
//
// A live service takes part in the network while it holds the lease, and is a standby
// otherwise (election.go, leadership.go). Its duties in each layer are in duties.go.
//
// Identities send proposals at the start of a layer. Hare agrees on some of them from its preround on, and these make
// the layer's block. A layer is processed when the tortoise has counted its votes, and applied when the state service
// has executed its block. The engine holds this state, and a leadership is all that runs during one term as the leader.
//
// Further terms:
//   - A duty is one named step of a layer's work. If it fails, that is logged, and the other duties still run.
//   - A candidate is a live service, whether it leads or not. Its term is trusted while no other process can lead.
//   - A feed is a table of another service. To follow it is to read its new rows.
//   - The fence is the check of the term in a transaction.
//   - Zdist is the number of layers for which hare may still decide a layer, and hdist the number for which the
//     tortoise relies on hare's output.
//
// Invariants:
//   - Every write of a leader checks the lease's term.
//   - The duties of a layer are done once, in the order of the clock. No proposal is built
//     for a past layer.
//   - Every layer is processed: with hare's output, or after hare is done with it.
package consensus
