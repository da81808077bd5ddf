// Package outbox implements the transactional outbox pattern: a service commits its data and the messages about it in
// one transaction. The table is a part of the service's schema (Part), so only the service writes it.
//
// AddTx adds messages as rows. After the commit, a Relay delivers them in the order of their ids and deletes them:
//
//	AddTx ── commit ── Notify ──► Relay ─┬─► gossip message: a request to gossip, then the row is deleted
//	                     poll ─────┘     └─► event: one statement moves the row to the feed
//
// A gossip message is published at least once, and peers drop the duplicates. An event enters the feed exactly once.
// The two are relayed independently, so events go on while gossip is down. Concurrent transactions have no order.
//
// The feed is the table events.feed, which all services share, and which gateways read through package read/feed.
// Services can only append to it, through a function that also deletes the oldest events.
//
// Failure: rows stay until they are delivered, and the age of the oldest is a metric. Notify only reduces latency,
// because a poll finds the rows of other replicas and those from before a crash. Once publishing has failed for an
// hour, gossip messages of that age are dropped. Their services publish again what is still current.
package outbox
