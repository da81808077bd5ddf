// Package outbox implements the transactional outbox pattern: a service commits its data
// and the messages about it in one transaction.
//
// AddTx adds messages as rows of the service's outbox table. After the commit a Relay
// publishes them in the order of their ids, and marks them as sent:
//
//	tx: domain rows + outbox rows ── commit ── Notify ──► Relay: read, publish, mark
//	                                      poll ─────────────┘
//
// Delivery is at least once: a relay that crashes after publishing publishes again. The
// row's id and checksum are the NATS message id, so that the stream drops duplicates within its window;
// handlers must be idempotent beyond it. Nothing is published inside a transaction.
//
// Lanes: gossip messages of a layer, other gossip messages, and events for users are
// relayed independently, so that a full event stream does not delay proposals.
//
// Order: rows of one transaction and one lane keep their order. Concurrent transactions
// have no order, whatever their ids are.
//
// Failure: without NATS the rows stay, and the age of the oldest is a metric. A message
// that its stream rejects does not block later ones; it is retried with each poll. Notify
// only reduces latency: rows that another replica committed, or that were committed before
// a crash, are found by polling. Several relays of a service cause duplicates at most.
//
// The table is a part of the service's schema (Part), so only the service writes it. Sent
// rows are deleted after an hour.
package outbox
