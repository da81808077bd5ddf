package tortoise

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/fixed"
	"github.com/smeshery/smeshery/pkg/wire"
)

// model implements spec 06 §9 in a simple way: every ballot has its own list of votes,
// every count is a loop, and nothing is shared, cached or limited.
type model struct {
	params Params
	index  *ATXTable

	last, processed, verified, evicted, pending, counted wire.LayerID
	local, totalGood                                     fixed.Num
	full                                                 bool
	recovering                                           bool

	epochs    map[wire.EpochID]*epoch
	layers    map[wire.LayerID]*modelLayer
	ballots   map[wire.BallotID]*modelBallot
	malicious map[wire.NodeID]bool
	retry     []*modelBallot
	delayed   map[wire.LayerID][]*modelBallot
}

type modelBlock struct {
	wire.Vote
	margin         fixed.Num
	hare, validity int8
	data           bool
}

type modelLayer struct {
	id                     wire.LayerID
	terminated             bool
	pinned                 bool // see recoverFrom
	coin                   int8
	prev                   *wire.Hash32 // pointer to the opinion of the previous layer
	opinion                wire.Hash32
	refHeight              uint64
	emptyMargin, uncounted fixed.Num
	blocks                 []*modelBlock
	ballots                []*modelBallot
	opinions               map[wire.Hash32]*modelVote
}

// modelVote is a vote on one layer, with a reference to that on the previous layer.
type modelVote struct {
	prev    *modelVote
	layer   wire.LayerID
	abstain bool
	support []wire.Vote
	hash    wire.Hash32
}

// reference has the values of a first ballot; num/den is the weight of one slot in lowest terms.
type reference struct {
	beacon           wire.Beacon
	height, num, den uint64
}

type modelBallot struct {
	id        wire.BallotID
	layer     wire.LayerID
	weight    fixed.Num
	ref       *reference
	votes     *modelVote
	malicious bool
	delayed   bool
}

func (b *modelBallot) opinion() (hash wire.Hash32) {
	if b.votes != nil {
		hash = b.votes.hash
	}
	return hash
}

func newModel(p Params, index *ATXTable) *model {
	g := p.EffectiveGenesis
	m := &model{
		params: p, index: index, last: g, processed: g, pending: g, counted: g, evicted: g - 1,
		epochs: map[wire.EpochID]*epoch{}, layers: map[wire.LayerID]*modelLayer{},
		ballots: map[wire.BallotID]*modelBallot{}, malicious: map[wire.NodeID]bool{},
		delayed: map[wire.LayerID][]*modelBallot{},
	}
	genesis := m.layer(g)
	genesis.terminated = true
	genesis.opinion = OpinionHash(nil, false, nil)
	return m
}

func (m *model) layer(id wire.LayerID) *modelLayer {
	if m.layers[id] == nil {
		m.layers[id] = &modelLayer{id: id, opinions: map[wire.Hash32]*modelVote{}}
	}
	return m.layers[id]
}

func (m *model) epochOf(id wire.LayerID) wire.EpochID { return id.Epoch(m.params.LayersPerEpoch) }

func (m *model) epoch(id wire.EpochID) *epoch {
	if m.epochs[id] == nil {
		m.epochs[id] = new(epoch)
	}
	return m.epochs[id]
}

func (m *model) find(v wire.Vote) *modelBlock {
	for _, b := range m.layer(v.LayerID).blocks {
		if b.Vote == v {
			return b
		}
	}
	return nil
}

// register implements the end of "block" in §9.6.
func (m *model) register(b *modelBlock) {
	l := m.layer(b.LayerID)
	if l.terminated {
		b.hare = against
	}
	l.blocks = append(l.blocks, b)
	slices.SortFunc(l.blocks, func(a, b *modelBlock) int { return voteOrder(a.Vote, b.Vote) })
	m.updateRefHeight(l, b)
	for id := l.id + 1; id <= m.counted; id++ {
		for _, ballot := range m.layer(id).ballots {
			if ballot.ref.height < b.Height || ballot.abstains(l.id) {
				continue
			}
			b.margin = b.margin.Sub(ballot.weight)
		}
	}
}

func (m *model) onBlock(v wire.Vote) {
	if v.LayerID <= m.evicted {
		return
	}
	if known := m.find(v); known != nil {
		known.data = true
		return
	}
	m.register(&modelBlock{Vote: v, data: true})
}

func (m *model) onHareOutput(id wire.LayerID, output wire.BlockID) {
	if id <= m.evicted {
		return
	}
	l := m.layer(id)
	l.terminated = true
	var previous *wire.BlockID
	for _, b := range l.blocks {
		if b.hare == support {
			previous = &b.ID
		}
		b.hare = against
		if b.ID == output {
			b.hare = support
		}
	}
	if previous != nil && *previous == output {
		return
	}
	if id <= m.processed && within(m.params.Hdist, id, m.last) {
		m.recompute(id, true)
	}
}

func (m *model) onCoin(id wire.LayerID, coin bool) {
	if id <= m.evicted {
		return
	}
	m.layer(id).coin = against
	if coin {
		m.layer(id).coin = support
	}
}

func (m *model) onATX(target wire.EpochID, atx ATX) {
	if !m.malicious[atx.Node] {
		m.epoch(target).weight = m.epoch(target).weight.Add(fixed.FromUint64(atx.Weight))
	}
	m.epoch(target)
	if target == m.epochOf(m.last) {
		m.updateLocal()
	}
}

func (m *model) updateLocal() {
	weight := m.epoch(m.epochOf(m.last)).weight
	m.local = weight.Div(fixed.FromUint64(3)).Div(fixed.FromUint64(uint64(m.params.LayersPerEpoch)))
}

func (m *model) onBeacon(id wire.EpochID, beacon wire.Beacon) {
	if id >= m.epochOf(m.evicted+1) {
		m.epoch(id).beacon, m.epoch(id).hasBeacon = beacon, true
	}
}

// updateRefHeight implements §9.10.
func (m *model) updateRefHeight(l *modelLayer, b *modelBlock) {
	e := m.epochs[m.epochOf(l.id)]
	if e == nil {
		return
	}
	if l.refHeight == 0 {
		for x := l.id - 1; x > m.evicted; x-- {
			if len(m.layer(x).blocks) > 0 {
				l.refHeight = m.layer(x).refHeight
				break
			}
		}
	}
	if b.Height <= e.height && b.Height > l.refHeight {
		l.refHeight = b.Height
	}
}

// applied implements the end of §9.12.
func (m *model) applied(id wire.LayerID, opinion wire.Hash32) bool {
	if id <= m.evicted || m.layer(id).opinion != opinion {
		return false
	}
	before := m.pending
	if m.pending = min(id+1, m.processed); m.pending != before {
		m.evict()
	}
	return true
}

// evict implements §9.13.
func (m *model) evict() {
	window := wire.LayerID(m.params.WindowAt(m.verified))
	if m.verified <= m.params.EffectiveGenesis+wire.LayerID(m.params.Hdist) || m.verified < window {
		return
	}
	start := m.verified - window
	if start <= m.evicted || m.pending != 0 && m.pending < start {
		return
	}
	for id := m.evicted + 1; id < start; id++ {
		for _, b := range m.layer(id).ballots {
			delete(m.ballots, b.id)
		}
		delete(m.layers, id)
		if e := m.epochOf(id); e != m.epochOf(id+1) {
			delete(m.epochs, e)
		}
	}
	for _, b := range m.layer(start).ballots {
		if b.votes != nil {
			b.votes.prev = nil
		}
	}
	m.evicted = start - 1
}

// recoverFrom implements §9.14 step 2.
func (m *model) recoverFrom(x wire.LayerID, opinion, prev wire.Hash32) {
	m.evicted, m.pending, m.verified, m.last, m.processed = x-1, x, x, x, x-1
	l := m.layer(x)
	l.opinion, l.prev, l.terminated, l.pinned = opinion, &prev, true, true
}

// recoverBlocks implements §9.14 step 6.
func (m *model) recoverBlocks(id wire.LayerID, blocks []RecoveredBlock, hare *wire.BlockID) {
	for _, stored := range blocks {
		m.onBlock(stored.Header)
		if stored.Valid {
			m.find(stored.Header).validity = support
		}
	}
	if hare != nil {
		m.onHareOutput(id, *hare)
	} else if !within(m.params.Hdist, id, m.last) {
		m.layer(id).terminated = true
		for _, b := range m.layer(id).blocks {
			if b.validity == neutral {
				b.validity = against
			}
		}
	}
}

func (m *model) recoverBallot(b *Ballot) bool {
	m.recovering = true
	defer func() { m.recovering = false }()
	return m.onBallot(b) == ""
}
