// Package live feeds the API's streams with events (spec 09 §7).
//
// A Hub follows the stream of all events for its process, reads the rows that an event
// refers to once, and passes them to the subscriptions of its kind:
//
//	EVENTS (JetStream) ──► Hub.Run ──► reads Postgres ──► Emit ──► Subscription ──► gRPC stream
//	layer ticks ──────────────────────────────────────────► Status     (bounded)
//	log records ≥ error ──────────────────────────────────► Errors
//	user events ──► ring of the last 100 ─────────────────► Users
//
// User events are those for the operator, which AdminService.EventsStream sends. The members of a layer are the
// transactions in its blocks. A buffer is counted in items: an event with ten rewards has ten.
//
// Invariants:
//   - Emit never blocks. A subscription whose reader is slow overflows, and its stream
//     ends; others are not affected.
//   - Rows are read only for kinds that have subscriptions. One that has ended does not count, even before Close.
//   - A subscription gets every event, or ends with an error. A short outage of Postgres or NATS only delays
//     events. After a long outage, or when NATS has lost events, subscriptions end with ErrInterrupted.
//   - A subscription and its copy of the ring are made under one lock, so that no event
//     between them is missing or repeated.
//
// The stream outlives the process, so the ring is filled from it at start.
package live
