// Package bench measures a real node in a generated network of a chosen size.
// docs/development/benchmarks.md has the commands.
//
//	history ─► snapshot.Load ─► Postgres ◄─ consensus, other services, nats-server   (child processes)
//	   └─────► peer, bootstrap server, PoET ◄──────┘                                 (this process, on loopback)
//
// A run measures rows, one after the other. A row uses a session: the node's processes with certain settings, and the
// peer, which plays each layer while they run. Rows with the same settings share a session.
//
// The genesis time is fixed with the history. Each session stretches the layers so that the clock is at the last layer
// that was played. So no layer passes between two sessions, and a kept history can be used on any later day.
//
// Sync is a benchmark of its own, in which whole nodes of both programs sync a history of package signedhistory.
//
// Farm is another one, without a generated history. In each of its trials, a node of either program runs real
// identities in a new network. A prover has their PoST data, and the hub is the only other node. Calls times
// commands and pages on such a farm.
//
// Invariants:
//   - No layer is played twice, and no ATX is offered twice: the plan file records both before they are sent.
//   - The node's settings name no address beyond loopback.
//   - No child process outlives the run.
//
// Failure handling: a row that fails reports why. If a process of the node has exited, the next row starts a new
// session. A missed target is a result, and no failure.
package bench
