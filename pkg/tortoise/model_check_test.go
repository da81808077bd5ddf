package tortoise

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/wire"
)

func (m *model) state() object {
	mode := Verifying
	if m.full {
		mode = Full
	}
	return object{
		"last": m.last, "processed": m.processed, "verified": m.verified, "evicted": m.evicted, "pending": m.pending,
		"mode": mode.String(), "counted": m.counted, "local_threshold": text(m.local), "retriable": len(m.retry),
	}
}

func (m *model) dump() []object {
	out := []object{}
	for id := m.evicted + 1; id <= m.processed; id++ {
		l := m.layer(id)
		blocks := []object{}
		for _, b := range l.blocks {
			blocks = append(blocks, object{
				"id": b.ID.String(), "height": b.Height, "hare": b.hare, "validity": b.validity,
				"margin": text(b.margin), "data": b.data,
			})
		}
		out = append(out, object{
			"layer": l.id, "opinion": l.opinion.String(), "terminated": l.terminated,
			"coin": l.coin, "ref_height": l.refHeight,
			"empty": text(l.emptyMargin), "good_uncounted": text(l.uncounted), "blocks": blocks,
		})
	}
	return out
}

// pair is a Tortoise and a model with the same index.
type pair struct {
	*world
	m *model
}

func newPair(p Params) *pair {
	index := NewATXTable()
	return &pair{world: &world{params: p, index: index, t: New(p, index)}, m: newModel(p, index)}
}

// step applies an input to the model.
func (p *pair) step(in Input) (rule Rule) {
	switch m := p.m; {
	case in.ATX != nil:
		m.onATX(in.ATX.Target, in.ATX.ATX)
	case in.Malfeasance != nil:
		m.malicious[*in.Malfeasance] = true
	case in.Beacon != nil:
		m.onBeacon(in.Beacon.Epoch, in.Beacon.Beacon)
	case in.Coin != nil:
		m.onCoin(in.Coin.Layer, in.Coin.Coin)
	case in.Block != nil:
		m.onBlock(*in.Block)
	case in.Hare != nil:
		m.onHareOutput(in.Hare.Layer, in.Hare.Block)
	case in.Ballot != nil:
		rule = m.onBallot(in.Ballot)
	case in.Tally != nil:
		m.tally(*in.Tally)
	case in.Applied != nil:
		m.applied(in.Applied.Layer, in.Applied.Opinion)
	}
	return rule
}

// TestModel_MatchesVectors validates the model.
func TestModel_MatchesVectors(t *testing.T) {
	for _, name := range scenarioFiles {
		vectors.Run(t, "tortoise/"+name, func(t *testing.T, c scenario) {
			p := newPair(c.Config.params())
			for i, s := range c.Steps {
				switch s.Op {
				case "atx":
					in, _ := recorder{t}.input(&s)
					p.index.Add(s.Target, wire.ATXID(s.ID), in.ATX.ATX)
				case "malfeasance":
					p.index.SetMalicious(wire.NodeID(s.Node))
				case "encode":
					opinion, rule := p.m.encode(s.Current)
					require.Equal(t, s.Error, string(rule), "step %d", i)
					if rule == "" {
						require.Equal(t, s.Opinion.String(), opinion.Hash.String(), "step %d", i)
						want := s.Votes.votes()
						require.Equal(t, want.Base, opinion.Votes.Base, "step %d", i)
					}
					continue
				case "dump":
					require.JSONEq(t, string(s.State), canonical(t, p.m.state()), "step %d", i)
					require.JSONEq(t, string(s.Layers), canonical(t, p.m.dump()), "step %d", i)
					require.Equal(t, s.TotalGood, text(p.m.totalGood), "step %d", i)
					continue
				case "updates":
					continue
				case "recover_from":
					p.m.recoverFrom(s.Layer, wire.Hash32(s.Opinion), wire.Hash32(s.Prev))
					continue
				case "update_verified":
					p.m.verified = s.Layer
					continue
				case "update_last":
					p.m.updateLast(s.Layer)
					continue
				case "recovered_blocks":
					blocks, hare := s.recovered()
					p.m.recoverBlocks(s.Layer, blocks, hare)
					continue
				case "recovered_ballot":
					require.Equal(t, s.Stored, p.m.recoverBallot(s.Ballot.ballot()), "step %d", i)
					continue
				}
				in, ok := recorder{t}.input(&s)
				require.True(t, ok, "step %d", i)
				rule := p.step(in)
				if s.Op == "ballot" {
					require.Equal(t, s.Error, string(rule), "step %d", i)
				}
				if s.Op == "tally" {
					require.JSONEq(t, string(s.State), canonical(t, p.m.state()), "step %d", i)
				}
			}
		})
	}
}

// quiet is a network of one voter, whose ballots have the correct opinion hash.
func quiet(t *testing.T) (*pair, func(id byte, layer wire.LayerID, votes wire.Votes) *Ballot) {
	p := newPair(small8())
	for epoch := wire.EpochID(2); epoch < 5; epoch++ {
		p.index.Add(epoch, wire.ATXID{byte(epoch)}, ATX{Weight: 100, Height: 10})
	}
	return p, func(id byte, layer wire.LayerID, votes wire.Votes) *Ballot {
		b := &Ballot{
			ID: wire.BallotID{id}, Layer: layer, ATX: wire.ATXID{byte(p.m.epochOf(layer))}, Proofs: 1,
			EpochData: &EpochData{Slots: 1}, Votes: votes,
		}
		base := p.m.ballots[votes.Base]
		if base == nil {
			base = &modelBallot{layer: p.params.EffectiveGenesis}
		}
		tail, _, rule := p.m.decodeVotes(base, &votes, layer)
		require.Empty(t, rule)
		b.Opinion = tail.hash
		return b
	}
}

// A ballot votes on layers without any other input.
func TestEncodeVotes_BeforeCurrentLayer(t *testing.T) {
	p, ballot := quiet(t)
	b := ballot(1, 10, wire.Votes{})
	require.NoError(t, p.t.OnBallot(b))
	opinion, err := p.t.EncodeVotes(11)
	require.NoError(t, err)
	require.Equal(t, wire.Votes{Base: b.ID, Abstain: []wire.LayerID{9, 8, 10}}, opinion.Votes)
}

// The opinion before the first recovered layer is known only from a ballot. It must be
// retained when later ballots differ in the next layer.
func TestRestore_RetainsRecoveredOpinion(t *testing.T) {
	p, ballot := quiet(t)
	p.t.recoverFrom(12, wire.Hash32{1}, wire.Hash32{2})
	p.m.recoverFrom(12, wire.Hash32{1}, wire.Hash32{2})
	recovered := func(b *Ballot) wire.BallotID {
		require.True(t, p.t.recoverBallot(b))
		require.True(t, p.m.recoverBallot(b))
		return b.ID
	}
	vote := []wire.Vote{{ID: wire.BlockID{1}, LayerID: 12}}
	first := ballot(1, 12, wire.Votes{})
	first.Votes.Base, first.Opinion = wire.BallotID{9}, wire.Hash32{2}
	base := recovered(first)
	base = recovered(ballot(2, 13, wire.Votes{Base: base, Support: vote}))
	base = recovered(ballot(3, 14, wire.Votes{Base: base, Against: vote}))
	require.NoError(t, p.t.OnBallot(ballot(4, 15, wire.Votes{Base: base, Support: vote})))
}
