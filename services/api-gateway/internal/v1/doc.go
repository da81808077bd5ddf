// Package v1 serves spacemesh.v1 (spec 09 §5–§8): queries of Postgres, requests to other
// services over the bus, and streams of events from internal/live.
//
// A handler computes only while it has a turn of package budget, which shares the processor among clients.
// "defer budget.Turn(ctx)()" holds a turn for the rest of a function.
// A feed is a stream's subscription to events, with what is sent before them. The supervised identity is the one whose
// PoST data SmesherService creates and deletes. The audit is the log of the changes that operators make. A subscription
// with a nil filter gets all events of its kinds. A stream subscribes before it sends its header, so that a client that
// has the header misses no event. Streams of slow clients end as Canceled with the text of spec 09 §7.1.
//
// AdminService.EventsStream can be replayed, unlike in go-spacemesh: a client that sends
// the metadata key "smeshery-from-sequence" gets every user event from that sequence on,
// or with 0 all that are stored (28 days), and then live ones. Each event then
// has its sequence in field 1000, a varint that ordinary clients ignore; sequence + 1 is
// where to resume. The header "smeshery-last-sequence" is the last sequence at the time
// of the subscription. Sequences have gaps, so only that of an event, or that plus 1, is a position. If the feed
// no longer has the client's position, the call ends as OutOfRange.
//
// Methods that version 1.63 of the API removed still return Unimplemented, with the texts
// that old clients expect (spec 09 §10.3).
package v1
