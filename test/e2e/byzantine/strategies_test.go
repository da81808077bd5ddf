package byzantine

import (
	"math"
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
)

// turn is a layer in which the honest identities have proposed.
type turn struct {
	*adversary
	layer  wire.LayerID
	epoch  wire.EpochID
	beacon wire.Beacon
	// honest has the votes and the mesh hash that the adversary copies.
	honest *wire.Proposal
}

const (
	oneDraw, eightDraws = 1, 8
	allProofs           = math.MaxInt
)

var falseMeshHash = wire.Hash32{1}

// propose sends a proposal with honest votes, unless the identity has no slot in the layer.
func (t *turn) propose(s *identity, d declaration, draws []draw, meshHash wire.Hash32) {
	if len(draws) == 0 {
		return
	}
	p := s.firstBallot(d, t.layer, draws)
	p.Votes = t.honest.Votes
	p.OpinionHash = t.bindProofs(&t.honest.Ballot)
	p.MeshHash = meshHash
	s.publish(peer.TopicProposal, s.seal(p))
}

// fairSet is the number of repeats of its own ATX that gives bold or wary the slots of a twentieth.
const fairSet = 20

// fair is the control: it shows that the adversary's proposals arrive, and are paid.
func fair(t *turn) {
	for _, s := range []*identity{t.bold, t.wary} {
		d := s.declare(t.epoch, t.beacon, activeSet{s, t.epoch, fairSet})
		t.propose(s, d, s.draws(d, t.layer, oneDraw, allProofs), t.honest.MeshHash)
	}
}

// greedy declares in each layer the slots that pay most there. bold also uses all eight draws.
func greedy(t *turn) {
	t.proposeBestSlots(t.bold, eightDraws, t.honest.MeshHash)
	t.proposeBestSlots(t.wary, oneDraw, t.honest.MeshHash)
}

func (t *turn) proposeBestSlots(s *identity, variants int, meshHash wire.Hash32) {
	most := s.declare(t.epoch, t.beacon, activeSet{s, t.epoch, 1})
	all := s.draws(most, t.layer, variants, allProofs)
	bestGain := 0.0
	bestTimes := 1
	var best []draw
	for times := 1; times <= int(most.EligibilityCount); times++ {
		slots := most.EligibilityCount / uint32(times)
		usable := slices.DeleteFunc(slices.Clone(all), func(d draw) bool { return d.slot >= slots })
		if gain := float64(len(usable)) / float64(slots); gain > bestGain {
			bestGain = gain
			bestTimes = times
			best = usable
		}
	}
	t.propose(s, s.declare(t.epoch, t.beacon, activeSet{s, t.epoch, bestTimes}), best, meshHash)
}

// falseState claims a false mesh hash with as many proofs as each identity can get.
func falseState(t *turn) {
	t.outnumber(t.bold)
	d := t.wary.declare(t.epoch, t.beacon, activeSet{t.wary, t.epoch, 1})
	t.propose(t.wary, d, t.wary.draws(d, t.layer, oneDraw, allProofs), falseMeshHash)
}

// outnumber has more than 90% of the proofs of the layer, by a set of the least weight.
func (t *turn) outnumber(s *identity) {
	const proofs = 900
	d := s.declare(t.epoch, t.beacon, activeSet{t.least, t.epoch, 1})
	t.propose(s, d, s.draws(d, t.layer, oneDraw, proofs), falseMeshHash)
}

// foreignSet names the set of the epoch before, which the committee of hare is then made of.
func foreignSet(t *turn) {
	d := t.least.declare(t.epoch, t.beacon, activeSet{t.least, t.epoch - 1, 1})
	t.propose(t.least, d, t.least.draws(d, t.layer, oneDraw, 1), t.honest.MeshHash)
}

// repeatInHare lists a proposal that does not exist so often that its seats alone carry it.
func repeatInHare(t *turn) {
	const repeats = 100
	s := t.wary
	var total uint64
	for _, weight := range t.weights(t.epoch) {
		total += weight
	}
	lottery, err := eligibility.NewLottery(int(t.params.Hare3.Committee), s.weights[t.epoch], total)
	require.NoError(t.t, err)
	table, err := eligibility.NewTable(lottery)
	require.NoError(t.t, err)
	m := &wire.HareMessage{Sender: s.id}
	m.Body.Layer = t.layer
	m.Body.Value.Proposals = slices.Repeat([]wire.ProposalID{{1}}, repeats)
	m.Body.Eligibility.Proof = s.drawer().Prove(eligibility.Message(t.beacon, 0, t.layer), 0)
	m.Body.Eligibility.Count, err = table.Count(eligibility.Fraction(m.Body.Eligibility.Proof))
	require.NoError(t.t, err)
	m.Signature = s.sign(signing.Hare, m.SignedBytes())
	t.reach(t.layer, preround*4/5) // by then the nodes know their committee
	t.liar.publish(t.params.Hare3.ProtocolName, m)
}

// combined has each identity do its worst.
func combined(t *turn) {
	foreignSet(t)
	t.outnumber(t.bold)
	t.proposeBestSlots(t.wary, oneDraw, falseMeshHash)
	repeatInHare(t)
}

var falseBeacon = wire.Beacon{0xba, 0xd0}

// plantBeacon sends a false beacon with many proofs at the very start of an epoch, before any honest ballot.
func (a *adversary) plantBeacon(epoch wire.EpochID) {
	s := a.liar
	layer := a.params.FirstLayer(epoch)
	d := s.declare(epoch, falseBeacon, activeSet{s, epoch, 1})
	p := s.firstBallot(d, layer, s.draws(d, layer, oneDraw, allProofs))
	var previous *wire.Hash32
	for range layer - a.params.EffectiveGenesis() { // it votes against all blocks
		p.OpinionHash = tortoise.OpinionHash(previous, false, nil)
		previous = new(p.OpinionHash)
	}
	s.seal(p)
	a.sender(s)
	a.reach(layer, 0)
	s.publish(peer.TopicProposal, p)
}
