// Package serve opens listeners and serves gRPC services on them. Limits of sizes,
// keepalive, reflection, health, recovery from panics, logs and metrics are the same for
// every service (spec 09 §2).
//
// The services are passed as Service values.
//
// Each call is charged to a budget (package budget), which limits the CPU time and the memory of all calls. An
// answer is an encoded response. It counts against the budget until the client has read it.
//
// Invariants:
//   - A panic in a handler ends the call as Internal, never the process.
//   - Everything a client sends is limited: messages, streams of a connection,
//     connections of a listener and headers.
package serve
