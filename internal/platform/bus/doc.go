// Package bus sends requests, notifications and stream messages between services over NATS.
// Package contract defines their subjects and types.
//
//	caller ── bus.Request ───► NATS queue group ──► bounded queue ──► handler
//	   ▲                                                │ full: Busy     │
//	   └──────────── reply, or error code and text ◄────┴────────────────┘
//
// Invariants:
//   - Every request has a deadline. It is sent as the remaining time, so that clocks may
//     differ, and is the deadline of the handler's context. Requests that expire in the queue
//     get an error reply without a call of the handler.
//   - The queue group of a subject is the name of the service that owns it.
//   - The reply subject shows the sender of a message. Messages of services that may not use
//     the subject are dropped (docs/design/services.md).
//   - Requests, replies and notifications name the protocol of their sender. Those of another one are refused.
//   - Every queue has limits for messages and bytes, and an explicit overflow policy. A full
//     queue replies Busy. Block is not allowed for gossip.
//   - An error reply has a code and a text in its headers, and no body. It is never a
//     validation result: after an error the caller has the zero Result, which is Unknown.
//   - Bodies are the protobuf messages of api/bus/v1. Those that do not decode get BadRequest.
//
// Delivery. Requests on the path of a layer are repeated each second until they have a reply
// (urgent.go). Others are delivered at most once; callers may retry them after a timeout. So all
// handlers are idempotent. Stream messages (stream.go) are delivered at least once: the
// outbox publishes them with a message id for each row, and consumers acknowledge them after
// their commit.
//
// Size. NATS carries 1 MiB. A larger request or reply stays with its sender, and the receiver reads it in
// pieces (pieces.go); the pieces of a stream message are in a stream of their own (stored.go). Callers and
// handlers notice neither. What is too large to be held in memory travels as the reference of an Offer
// (docs/design/scale.md). Notifications are always small.
//
// Memory carries the same messages without NATS, for the simulation. A Proxy does that for a worker on another machine.
//
// Failure: without a server, requests return Unavailable, and the connection reconnects
// without a limit of attempts, also if the server refuses it (reconnect.go). Each attempt reads the credentials again
// (login.go). Lost streams and consumers are created again, and a follower resumes only where it can verify its
// position (follow.go). If the client gives up all the same, Conn.Closed reports that, and the service must restart.
// A panic of a handler is counted and returned as Internal.
//
// Terms: a link is the transport of a connection. An account lists the subjects that a service may use.
// An interest is a subscription as the transport knows it, and a mailbox (box) is its queue. The budget of a request is
// its remaining time. A poison message can never be handled, so it is dropped.
package bus
