// Package live feeds the API's streams with events (spec 09 §7).
//
// A Hub follows the feed of all events for its process, reads the rows that an event
// refers to once, and passes them to the subscriptions of its kind:
//
//	feed in Postgres ────► Hub.Run ──► reads Postgres ──► Emit ──► Subscription ──► gRPC stream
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
//   - A subscription gets every event, or ends with an error. An outage of NATS, or a short one of Postgres, only
//     delays events. After a long one, or when Postgres has lost events, subscriptions end with ErrInterrupted.
//   - A subscription and its copy of the ring are made under one lock, so that no event
//     between them is missing or repeated.
//
// The feed outlives the process, so the ring is filled from it at start. A client that resumes from a position has
// no subscription, and reads the feed at its own pace with Hub.Follow.
package live
