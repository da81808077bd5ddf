// Package bus sends requests and notifications between services over NATS. It stores nothing. Package contract defines
// the subjects and their types.
//
//	caller ── bus.Request ───► NATS queue group ──► bounded queue ──► handler
//	   ▲                                                │ full: Busy     │
//	   └──────────── reply, or error code and text ◄────┴────────────────┘
//
// Invariants:
//   - Every request has a deadline. It is sent as the remaining time, so that clocks may differ, and is the deadline of
//     the handler's context. A request that expires in the queue gets an error reply.
//   - The queue group of a subject is the service that owns it. Every queue limits its messages and its bytes.
//   - The reply subject shows the sender. Messages of services that may not use the subject are dropped, and those of
//     another release are refused.
//   - An error reply has a code and a text in its headers, and no body. It is never a validation result.
//
// Delivery. Urgent requests are repeated each second until they have a reply (urgent.go). Others are delivered at most
// once, and callers may retry them, so all handlers are idempotent. Notifications may be lost. What must survive a
// crash waits in Postgres until its request has succeeded (package outbox).
//
// Size. NATS carries 1 MiB. A larger request or reply stays with its sender, and the receiver reads it in pieces
// (pieces.go). What is too large to be held in memory travels as the reference of an Offer (docs/design/scale.md).
//
// Failure. Without a server, requests return Unavailable, and the connection keeps reconnecting, each time with the
// current credentials. If the client gives up all the same, Conn.Closed reports that, and the service must restart.
// A panic of a handler is counted and returned as Internal.
//
// Memory carries the same messages without NATS, for the simulation.
package bus
