package simulation

import (
	"fmt"
	"time"

	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/beacon"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// node is a node of the network with the identities that smesh on it.
type node struct {
	net        *network
	number     int
	skew       time.Duration
	identities []*identity
	db         *tables
	// part is the part of a split network in which the node is.
	part int
	// life increases with each start and crash; steps of an earlier life are dropped.
	life int
	*memory
}

// memory is what a crash deletes.
type memory struct {
	index     *atxcache.Cache
	tortoise  *tortoise.Tortoise
	mesh      *mesh.Mesh
	beacon    *beacon.Protocol
	hare      *hare.Hare
	handled   hare.Layers
	proposals *hare.Proposals
	bodies    map[wire.LayerID]map[wire.ProposalID]accepted
	oracle    *eligibility.Oracle
	certifier *block.Certifier
	plans     map[wire.LayerID]plan
	validator proposal.Validator
	sync      *catchup.State
	forks     *catchup.ForkFinder
	review    catchup.Review
	complete  wire.LayerID // the last layer with all ballots
	seen      map[wire.Hash32]wire.LayerID
	schedules map[schedule]map[wire.LayerID][]wire.VotingEligibility

	synced, listening bool
	behind            bool // the state may lack processed layers
	resumed           bool // the syncer has run
	first             wire.LayerID

	onLayer, onHare, onBeacon, onSync, onPlans timer
}

func (n *node) String() string {
	if n == nil {
		return "network"
	}
	return fmt.Sprintf("node %d", n.number)
}

func (n *node) online() bool { return n.memory != nil }

// now is the node's clock.
func (n *node) now() time.Time { return n.net.now.Add(n.skew) }

func (n *node) layer() wire.LayerID { return n.net.calendar.LayerAt(n.now()) }

func (n *node) name() peer.ID { return peer.ID([]byte{byte(n.number)}) }

func (n *node) ids() []wire.NodeID {
	out := make([]wire.NodeID, len(n.identities))
	for i, identity := range n.identities {
		out[i] = identity.id
	}
	return out
}

// start rebuilds the memory from the tables, as services/consensus does, and takes part from the
// next layer on.
func (n *node) start() {
	w, current := n.net, n.layer()
	n.life++
	n.memory = &memory{
		index: atxcache.New(w.seed), bodies: make(map[wire.LayerID]map[wire.ProposalID]accepted),
		proposals: hare.NewProposals(w.params.Tortoise.Zdist, current), plans: make(map[wire.LayerID]plan),
		validator: proposal.Validator{Params: w.proposalParams()},
		forks:     catchup.NewForkFinder(w.genesis), complete: w.genesis,
		sync: catchup.NewState(catchup.Params{
			EffectiveGenesis: w.genesis, LayersPerEpoch: w.params.LayersPerEpoch,
			Threshold: syncThreshold, GossipDuration: w.params.LayerDuration,
		}),
		seen:      make(map[wire.Hash32]wire.LayerID),
		schedules: make(map[schedule]map[wire.LayerID][]wire.VotingEligibility),
		first:     current + 1,
	}
	n.review = catchup.Review{
		Hdist: n.net.params.Tortoise.Hdist, Zdist: n.net.params.Tortoise.Zdist, Layers: reviewLayers,
	}
	n.restore()
	n.startBeacon()
	n.startHare()
	n.certifier = block.NewCertifier(w.certifierParams(), certifiers{n})
	n.reportBallots()
	n.onLayer.do, n.onHare.do, n.onBeacon.do, n.onSync.do, n.onPlans.do = n.tick, n.tickHare, n.tickBeacon, n.tickSync,
		n.executePlans
	n.tickSync()
	n.adoptSync()
	n.certifyAgain()
	n.tickBeacon()
	n.set(&n.onLayer, w.calendar.Start(current+1))
}

// crash deletes the memory.
func (n *node) crash() {
	n.life++
	n.memory = nil
}

// tick does the duties of a layer in the order of services/consensus.
func (n *node) tick() {
	layer := n.layer()
	n.set(&n.onLayer, n.net.calendar.Start(layer+1))
	n.publishATXs(layer)
	n.adoptSync()
	n.certifier.OnLayer(layer)
	n.startLayer(layer)
	n.propose(layer)
	n.processDue()
	for id, at := range n.seen {
		if at+3 < layer {
			delete(n.seen, id)
		}
	}
}

// adoptSync adopts the syncer's decision whether the node takes part.
func (n *node) adoptSync() {
	n.synced, n.listening = n.sync.Sync() == catchup.Synced, n.sync.Listens()
	n.beacon.SetSync(n.synced, n.listening)
}

// Topics of messages besides those of pkg/hare and pkg/beacon.
const (
	topicATX         = "atx"
	topicMalfeasance = "malfeasance"
	topicProposal    = "proposal"
	topicHare        = "hare"
	topicCertify     = "certify"
	topicTransaction = "transaction"
)

// validate gives a message to the package that owns its topic.
func (n *node) validate(from *node, m *message) validation.Action {
	switch m.topic {
	case topicHare:
		return n.handleHare(from, m.body)
	case topicATX:
		if !n.sync.ATXSynced() {
			return validation.Ignore
		}
		n.storeATX(n.net.atxs[wire.ATXID(m.body)])
		return validation.Accept
	case topicMalfeasance:
		return n.handleProof(m.body)
	case topicTransaction:
		n.storeTx(m.body)
		return validation.Accept
	}
	if !n.listening {
		return validation.Ignore
	}
	switch m.topic {
	case topicProposal:
		_, err := n.validator.Gossip(n.proposalCase(from), m.body)
		if err != nil {
			n.net.log(n, "proposal of %v not accepted: %v", from, err)
		}
		return actionOf(err)
	case topicCertify:
		return n.handleCertify(m.body)
	}
	return n.handleBeacon(m.topic, m.body)
}

func actionOf(err error) validation.Action {
	if err == nil {
		return validation.Accept
	}
	if rule, ok := proposal.RuleOf(err); ok {
		return rule.Action
	}
	return validation.Unknown
}
