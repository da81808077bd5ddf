package hare

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestCheckStrictForm_Vectors(t *testing.T) {
	vectors.Run(t, "strict/hare_form", func(t *testing.T, c struct {
		Iteration uint8
		Round     wire.HareRound
		Proposals []int
		Valid     bool
	},
	) {
		body := wire.HareBody{IterRound: wire.IterRound{Iter: c.Iteration, Round: c.Round}}
		for _, first := range c.Proposals {
			body.Value.Proposals = append(body.Value.Proposals, wire.ProposalID{byte(first)})
		}
		require.Equal(t, c.Valid, checkStrictForm(&body) == nil)
	})
}

func TestStrict_LateMessagesHaveTheWorstGrade(t *testing.T) {
	for isStrict, counts := range map[bool]bool{false: true, true: false} {
		p := NewProtocol(10, 4)
		p.strict = isStrict
		p.at = wire.IterRound{Iter: 1, Round: wire.Propose}
		m := &wire.HareMessage{Body: wire.HareBody{Eligibility: wire.HareEligibility{Count: 10}}}
		m.Body.Value.Proposals = []wire.ProposalID{{1}}
		p.Receive(Input{Message: m, Grade: bestEligibility})
		require.Equal(t, counts, p.proposals(5).has(wire.ProposalID{1}))
	}
}

// A prover chooses the last bytes of its proof, which without the strict rules make it the leader.
func TestStrict_LeaderCannotChooseItsRank(t *testing.T) {
	const sessions = 400
	for isStrict, expected := range map[bool]float64{false: 1, true: 0.1} {
		won := 0
		for session := range sessions {
			p := NewProtocol(10, 4)
			p.strict = isStrict
			propose := func(sender byte, seats uint16, chosen byte) {
				m := &wire.HareMessage{Sender: wire.NodeID{sender}}
				m.Body.Round = wire.Propose
				m.Body.Eligibility = wire.HareEligibility{
					Count: seats, Proof: wire.VrfSignature{0: sender, 1: byte(session), 2: byte(session >> 8),
						79: chosen},
				}
				p.Receive(Input{Message: m, Grade: bestEligibility})
			}
			const honest, attacker = 1, 2
			propose(honest, 9, 8)
			propose(attacker, 1, 0)
			if p.gradecast(0)[0].entry.sender == (wire.NodeID{attacker}) {
				won++
			}
		}
		require.InDelta(t, expected, float64(won)/sessions, 0.05)
	}
}

func TestSelectProposals_KeepsTheHeaviest(t *testing.T) {
	var all []Candidate
	add := func(count int, weight float64, claim strict.Claim) {
		for range count {
			n := len(all)
			all = append(all, Candidate{
				ID: wire.ProposalID{byte(n >> 8), byte(n)}, ATX: wire.ATXID{byte(n >> 8), byte(n)}, Indexed: true,
				Weight: weight, Claim: claim, BaseHeight: 5,
			})
		}
	}
	add(3000, 0.001, strict.Inflated)
	add(1, 4032, strict.Concentrated)
	add(1, 1, strict.Contradicted)
	add(1, 0, strict.Plausible)
	add(1340, 1, strict.Plausible)
	lastHonest := all[len(all)-1].ID

	selection := Selection{LocalHeights: []uint64{1}, Candidates: all, Strict: true, Limit: wire.MaxHareProposals}
	selected := SelectProposals(wire.Beacon{}, selection)
	require.Len(t, selected, 1340+maxInflated, "also if their heights are above the local one")
	require.Contains(t, selected, lastHonest)

	for i := range all {
		all[i].Claim = strict.Plausible // as in every network without the strict rules
	}
	selection = Selection{LocalHeights: []uint64{6}, Candidates: all, Limit: wire.MaxHareProposals}
	selected = SelectProposals(wire.Beacon{}, selection)
	require.Len(t, selected, wire.MaxHareProposals)
	require.Contains(t, selected, lastHonest)
}

// Each preround lists at most as many proposals as fit. But lists that differ can give a majority to more.
func TestPropose_KeepsTheBestSupportedOfTooManyProposals(t *testing.T) {
	const most = wire.MaxHareProposals
	var all []wire.ProposalID
	for n := range most + 1 {
		all = append(all, wire.ProposalID{byte(n >> 8), byte(n)})
	}
	p := NewProtocol(6, 4)
	receive := func(sender byte, round wire.HareRound, seats uint16, list []wire.ProposalID) {
		m := &wire.HareMessage{Sender: wire.NodeID{sender}}
		m.Body.Round = round
		m.Body.Eligibility.Count = seats
		m.Body.Value.Proposals = list
		p.Receive(Input{Message: m, Grade: bestEligibility})
	}
	without := func(i int) []wire.ProposalID { return slices.Delete(slices.Clone(all), i, i+1) }
	receive(1, wire.Preround, 5, without(0))
	receive(2, wire.Preround, 4, without(1))
	receive(3, wire.Preround, 2, all[:2])
	require.Len(t, p.proposals(5).sorted(), most+1)

	list := p.propose(0)
	require.Equal(t, without(0), list)
	p.at = wire.IterRound{Round: wire.Propose}
	receive(1, wire.Propose, 1, list)
	p.at = wire.IterRound{Round: wire.Commit}
	require.NotNil(t, p.commit(0))
}
