package contract

import (
	"strings"

	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Names of the services: queue groups and owners of subjects.
const (
	GossipService     = "gossip"
	ConsensusService  = "consensus"
	ActivationService = "activation"
	StateService      = "state"
	PoetService       = "poet"
	BootstrapService  = "bootstrap"
	PostWorkerService = "post-worker"
	APIService        = "api-gateway"
)

// Services returns the names of all services.
func Services() []string {
	return []string{
		GossipService, ConsensusService, ActivationService, StateService, PoetService, PostWorkerService, APIService,
		BootstrapService,
	}
}

// GossipTopic is a kind of gossip message. The names of the network's topics
// differ between presets, so gossip translates them (spec 08 §4.2).
type GossipTopic string

// The gossip topics.
const (
	TopicATX               GossipTopic = "atx"
	TopicMalfeasance       GossipTopic = "malfeasance"
	TopicProposal          GossipTopic = "proposal"
	TopicHare3             GossipTopic = "hare3"
	TopicHare4             GossipTopic = "hare4"
	TopicCertify           GossipTopic = "certify"
	TopicWeakCoin          GossipTopic = "weakcoin"
	TopicBeaconProposal    GossipTopic = "beacon_proposal"
	TopicBeaconFirstVotes  GossipTopic = "beacon_first"
	TopicBeaconFollowVotes GossipTopic = "beacon_follow"
	TopicTransaction       GossipTopic = "tx"
)

// GossipTopics returns all topics.
func GossipTopics() []GossipTopic {
	return []GossipTopic{
		TopicATX, TopicMalfeasance, TopicProposal, TopicHare3, TopicHare4, TopicCertify, TopicWeakCoin,
		TopicBeaconProposal, TopicBeaconFirstVotes, TopicBeaconFollowVotes, TopicTransaction,
	}
}

// Owner returns the service that validates messages of the topic.
func (t GossipTopic) Owner() string {
	switch t {
	case TopicATX, TopicMalfeasance:
		return ActivationService
	case TopicTransaction:
		return StateService
	default:
		return ConsensusService
	}
}

// Hints returns the kinds of objects that peers serve by hash (spec 08 §6.3).
func Hints() []wire.Hint {
	return []wire.Hint{
		wire.HintATX, wire.HintPoet, wire.HintMalfeasance, wire.HintActiveSet,
		wire.HintBallot, wire.HintProposal, wire.HintBlock, wire.HintTX,
	}
}

// ownerOf returns the service that validates and stores objects of a kind.
func ownerOf(h wire.Hint) string {
	switch h {
	case wire.HintATX, wire.HintPoet, wire.HintMalfeasance:
		return ActivationService
	case wire.HintTX, wire.HintBlock:
		return StateService
	default:
		return ConsensusService
	}
}

// GossipIn has the owner of a topic validate and store a message. A repeat returns the same
// result.
func GossipIn(t GossipTopic) Endpoint[PeerMessage, validation.Result] {
	return Endpoint[PeerMessage, validation.Result]{
		subject: "gossip.in." + string(t), owner: t.Owner(),
		urgent:  t.Owner() == ConsensusService,
		Request: message[PeerMessage](), Reply: result(),
	}
}

// gossipOutPrefix begins the subjects of GossipOut.
const gossipOutPrefix = "gossip.out."

// GossipOut returns the form of a local message that waits in an outbox until Publish has succeeded. Votes and
// proposals are useless after their layer, and are not stored.
func GossipOut(t GossipTopic) Queued[[]byte] {
	return Queued[[]byte]{subject: gossipOutPrefix + string(t), Form: raw()}
}

// GossipTopic returns the topic of a message of GossipOut; false for any other message.
func (m Outgoing) GossipTopic() (GossipTopic, bool) {
	topic, ok := strings.CutPrefix(m.Subject, gossipOutPrefix)
	return GossipTopic(topic), ok
}

// Publish has gossip publish local messages to the network. After a repeat, peers drop the duplicates.
func Publish(t GossipTopic) Endpoint[PublishRequest, PublishReply] {
	return Endpoint[PublishRequest, PublishReply]{
		subject: "gossip.send." + string(t), owner: GossipService, urgent: true,
		Request: message[PublishRequest](), Reply: message[PublishReply](),
	}
}

// GossipPublished returns the topic on which a replica of gossip passes a local message to the other replicas,
// after it has published it. It is best-effort.
func GossipPublished(t GossipTopic) Topic[[]byte] {
	return Topic[[]byte]{subject: "gossip.published." + string(t), owner: GossipService, Form: raw()}
}

// SyncIn has the owner of a kind validate and store a fetched object. The owner also checks
// its hash. A repeat returns the same result.
func SyncIn(h wire.Hint) Endpoint[FetchedObject, validation.Result] {
	return Endpoint[FetchedObject, validation.Result]{
		subject: "sync.in." + string(h), owner: ownerOf(h),
		Request: message[FetchedObject](), Reply: result(),
	}
}

// FetchOutcomes returns all outcomes.
func FetchOutcomes() []FetchOutcome {
	return []FetchOutcome{FetchFailed, FetchStored, FetchRejected}
}

// String names the outcome for metric labels.
func (o FetchOutcome) String() string {
	switch o {
	case FetchStored:
		return "stored"
	case FetchRejected:
		return "rejected"
	default:
		return "failed"
	}
}

// Fetch has gossip fetch objects from peers and submit them to their owner. It replies when
// all of them have an outcome. A repeat finds them stored.
func Fetch(h wire.Hint) Endpoint[FetchRequest, FetchReply] {
	return Endpoint[FetchRequest, FetchReply]{
		subject: "fetch." + string(h), owner: GossipService,
		urgent:  h != wire.HintATX && h != wire.HintActiveSet,
		Request: message[FetchRequest](), Reply: message[FetchReply](),
	}
}

// ServeFullList has the leader of consensus return the full list of a compact hare message by
// the message's id, for a peer (spec 05 §10.5). An empty reply means that it has none.
func ServeFullList() Endpoint[[]byte, []byte] {
	return Endpoint[[]byte, []byte]{
		subject: "consensus.full-list", owner: ConsensusService, Request: raw(), Reply: raw(),
	}
}

// RequestFullList has gossip request such a list from a peer. Body is the message's id.
func RequestFullList() Endpoint[PeerMessage, []byte] {
	return Endpoint[PeerMessage, []byte]{
		subject: "gossip.full-list", owner: GossipService, Request: message[PeerMessage](), Reply: raw(),
	}
}
