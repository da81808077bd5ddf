package contract

import (
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// Names of the streams. Their messages are copies of rows in Postgres, so that a lost
// stream only causes delays.
const (
	// GossipOutStream stores local gossip messages that are useful for a long time, such
	// as ATXs.
	GossipOutStream = "GOSSIP_OUT"
	// GossipRoundStream stores local proposals and votes. It is in memory, so that a slow or
	// full disk does not delay them.
	GossipRoundStream = "GOSSIP_ROUND"
	// EventsStream stores the events that the API serves.
	EventsStream = "EVENTS"
	// PiecesStream stores the bodies of the others' messages that are too large for NATS.
	PiecesStream = "PIECES"
)

// dedupe is the window in which JetStream drops duplicates. It is longer than the restart
// of an outbox relay.
const dedupe = 10 * time.Minute

// roundTTL is longer than proposals and votes are useful for.
const roundTTL = 5 * time.Minute

// eventTTL is how long events can be replayed. It is two epochs of mainnet: an identity's last event may be one epoch
// old, and a gateway that starts must still have it for wallets.
const eventTTL = 28 * 24 * time.Hour

// Streams returns the configuration of all streams.
func Streams(replicas int) []jetstream.StreamConfig {
	return []jetstream.StreamConfig{
		{
			Name: GossipOutStream, Subjects: []string{"gossip.out.>"},
			Description: "Messages that gossip publishes once.",
			Retention:   jetstream.WorkQueuePolicy, Discard: jetstream.DiscardOld,
			MaxAge: time.Hour, MaxBytes: 256 << 20,
			Duplicates: dedupe, Replicas: replicas,
		},
		{
			Name: GossipRoundStream, Subjects: []string{"gossip.round.>"},
			Description: "Messages of a layer that gossip publishes once.",
			Retention:   jetstream.WorkQueuePolicy, Discard: jetstream.DiscardOld, Storage: jetstream.MemoryStorage,
			MaxAge: roundTTL, MaxBytes: 128 << 20,
			Duplicates: roundTTL, Replicas: replicas,
		},
		{
			Name: EventsStream, Subjects: []string{"events.>"},
			Description: "Domain events, replayable from a sequence number.",
			Retention:   jetstream.LimitsPolicy, Discard: jetstream.DiscardOld,
			MaxAge: eventTTL, MaxBytes: 384 << 20,
			Duplicates: dedupe, Replicas: replicas,
		},
		{
			Name: PiecesStream, Subjects: []string{StoredPiece("*", "*", "*")},
			Description: "Pieces of the large messages of other streams.",
			Retention:   jetstream.LimitsPolicy, Discard: jetstream.DiscardOld,
			MaxAge: eventTTL, MaxBytes: 128 << 20, MaxMsgsPerSubject: 1,
			AllowDirect: true, Replicas: replicas,
		},
	}
}
