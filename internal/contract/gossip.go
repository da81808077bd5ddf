package contract

import (
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go"

	"github.com/smeshery/smeshery/pkg/codec"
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
	PostWorkerService = "post-worker"
	APIService        = "api-gateway"
)

// Headers of messages and objects of peers.
const (
	// peerHeader is the libp2p id of the sender.
	peerHeader = "Smeshery-Peer"
	// hashHeader is the hash, in hex, by which an object was fetched.
	hashHeader = "Smeshery-Hash"
	// currentHeader is the layer by which an object is validated.
	currentHeader = "Smeshery-Current-Layer"
)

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
	}
	return ConsensusService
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
	}
	return ConsensusService
}

// PeerMessage is a gossip message as it was received.
type PeerMessage struct {
	// Peer is the libp2p id of the sender; empty for local messages.
	Peer string
	// Body has the bytes of the message. Handlers may retain it, but not change it.
	Body []byte
}

// GossipIn has the owner of a topic validate and store a message. A repeat returns the same
// result.
func GossipIn(t GossipTopic) Endpoint[PeerMessage, validation.Result] {
	return Endpoint[PeerMessage, validation.Result]{
		subject: "gossip.in." + string(t), owner: t.Owner(), gossip: true,
		Request: peerMessage(), Reply: result(),
	}
}

// lasting reports whether messages of the topic are still useful after their layer.
func (t GossipTopic) lasting() bool {
	return t == TopicATX || t == TopicMalfeasance || t == TopicTransaction
}

// GossipOut returns the topic of local messages that gossip publishes to the network.
// Services publish them through their outboxes, except votes, which they publish directly.
func GossipOut(t GossipTopic) Topic[[]byte] {
	if t.lasting() {
		return Topic[[]byte]{subject: "gossip.out." + string(t), owner: t.Owner(), stream: GossipOutStream, Form: raw[[]byte]()}
	}
	return Topic[[]byte]{subject: "gossip.round." + string(t), owner: t.Owner(), stream: GossipRoundStream, Form: raw[[]byte]()}
}

// UrgentSubjects returns the subjects of GossipOut in two groups, which must not delay each
// other: messages that are useful only in their layer, and all others. No other subject of
// an outbox is urgent.
func UrgentSubjects() (round, lasting []string) {
	for _, t := range GossipTopics() {
		if t.lasting() {
			lasting = append(lasting, GossipOut(t).subject)
		} else {
			round = append(round, GossipOut(t).subject)
		}
	}
	return round, lasting
}

// FetchedObject is an object that was fetched from a peer by its hash.
type FetchedObject struct {
	Peer string
	Hash wire.Hash32
	Body []byte
	// Current is the current layer for the validation; 0 is that of the clock. Only replays
	// set it, if it is later than that of their clock.
	Current wire.LayerID
}

// SyncIn has the owner of a kind validate and store a fetched object. The owner also checks
// its hash. A repeat returns the same result.
func SyncIn(h wire.Hint) Endpoint[FetchedObject, validation.Result] {
	return Endpoint[FetchedObject, validation.Result]{
		subject: "sync.in." + string(h), owner: ownerOf(h), gossip: true,
		Request: fetchedObject(), Reply: result(),
	}
}

// FetchRequest lists objects to fetch, validate and store.
type FetchRequest struct {
	Hashes []wire.Hash32
	// Peers probably have the objects; they are requested from these first.
	Peers []string
}

// FetchOutcome is the outcome for one hash.
type FetchOutcome uint8

const (
	// FetchFailed: no peer has it, or there was an internal error. Retry later.
	FetchFailed FetchOutcome = iota
	// FetchStored: its owner has stored it.
	FetchStored
	// FetchRejected: the object is invalid.
	FetchRejected
)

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
	}
	return "failed"
}

// FetchReply has an outcome for each hash of the request, in its order.
type FetchReply struct {
	Outcomes []FetchOutcome
}

// Fetch has gossip fetch objects from peers and submit them to their owner. It replies when
// all of them have an outcome. A repeat finds them stored.
func Fetch(h wire.Hint) Endpoint[FetchRequest, FetchReply] {
	return Endpoint[FetchRequest, FetchReply]{
		subject: "fetch." + string(h), owner: GossipService,
		Request: scale[FetchRequest](), Reply: scale[FetchReply](),
	}
}

// ServeFullList has the leader of consensus return the full list of a compact hare message by
// the message's id, for a peer (spec 05 §10.5). An empty reply means that it has none.
func ServeFullList() Endpoint[[]byte, []byte] {
	return Endpoint[[]byte, []byte]{
		subject: "consensus.full-list", owner: ConsensusService, Request: raw[[]byte](), Reply: raw[[]byte](),
	}
}

// RequestFullList has gossip request such a list from a peer. Body is the message's id.
func RequestFullList() Endpoint[PeerMessage, []byte] {
	return Endpoint[PeerMessage, []byte]{
		subject: "gossip.full-list", owner: GossipService, Request: peerMessage(), Reply: raw[[]byte](),
	}
}

// Serialize implements codec.Serializer.
func (r *FetchRequest) Serialize(c *codec.Coder) {
	codec.FixedList(c, &r.Hashes, 1<<18)
	peers := make([][]byte, len(r.Peers))
	for i := range peers {
		peers[i] = []byte(r.Peers[i])
	}
	codec.BytesList(c, &peers, 1024, 256)
	if c.Reading() {
		r.Peers = nil
		for _, p := range peers {
			r.Peers = append(r.Peers, string(p))
		}
	}
}

// Serialize implements codec.Serializer.
func (r *FetchReply) Serialize(c *codec.Coder) {
	b := make([]byte, len(r.Outcomes))
	for i, o := range r.Outcomes {
		b[i] = byte(o)
	}
	c.Bytes(&b, 1<<18)
	if c.Reading() {
		r.Outcomes = make([]FetchOutcome, len(b))
		for i := range b {
			r.Outcomes[i] = FetchOutcome(b[i])
		}
	}
}

func peerMessage() Form[PeerMessage] {
	return Form[PeerMessage]{
		Put: func(m *nats.Msg, v *PeerMessage) error {
			m.Data = v.Body
			m.Header[peerHeader] = []string{v.Peer}
			return nil
		},
		Get: func(m *nats.Msg, v *PeerMessage) error {
			v.Body, v.Peer = m.Data, m.Header.Get(peerHeader)
			return nil
		},
	}
}

func fetchedObject() Form[FetchedObject] {
	return Form[FetchedObject]{
		Put: func(m *nats.Msg, v *FetchedObject) error {
			m.Data = v.Body
			m.Header[peerHeader] = []string{v.Peer}
			m.Header[hashHeader] = []string{hex.EncodeToString(v.Hash[:])}
			if v.Current > 0 {
				m.Header[currentHeader] = []string{strconv.FormatUint(uint64(v.Current), 10)}
			}
			return nil
		},
		Get: func(m *nats.Msg, v *FetchedObject) error {
			v.Body, v.Peer = m.Data, m.Header.Get(peerHeader)
			h := m.Header.Get(hashHeader)
			if len(h) != hex.EncodedLen(len(v.Hash)) {
				return errors.New("object without its hash")
			}
			if _, err := hex.Decode(v.Hash[:], []byte(h)); err != nil {
				return fmt.Errorf("object's hash: %w", err)
			}
			v.Current = 0
			if text := m.Header.Get(currentHeader); text != "" {
				layer, err := strconv.ParseUint(text, 10, 32)
				if err != nil {
					return fmt.Errorf("object's current layer: %w", err)
				}
				v.Current = wire.LayerID(layer)
			}
			return nil
		},
	}
}
