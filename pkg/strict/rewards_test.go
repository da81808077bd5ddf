package strict_test

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// An epoch of mainnet, in which an attacker has a tenth of the weight. The validator, the tortoise, hare's selection,
// the block and its rewards are the real ones. Only the layers of slots come from a faster source of chance.
const (
	layers           = 4032
	allSlots         = 50 * layers
	simulatedEpoch   = 2
	firstLayer       = simulatedEpoch * layers
	honestIdentities = 45
	totalWeight      = 50_000_000
	attackerWeight   = totalWeight / 10
	variants         = 8
)

var simulatedBeacon = wire.Beacon{1}

// strategy is how each identity of the attacker proposes.
type strategy struct {
	name string
	// slots returns the number of slots that it considers, given the fair number.
	slots func(fair int) int
	// drawsEight uses all variants of each proof.
	drawsEight bool
	// choosesSlots declares in each layer the number of slots that pays most there.
	choosesSlots bool
}

func times(factor int) func(int) int { return func(fair int) int { return factor * fair } }

var (
	honest     = strategy{name: "honest", slots: times(1)}
	greedy     = strategy{name: "eight draws and new slots", slots: times(2), drawsEight: true, choosesSlots: true}
	strategies = []strategy{
		honest, greedy,
		{name: "eight draws", slots: times(1), drawsEight: true},
		{name: "new slots in each layer", slots: times(8), choosesSlots: true},
		{name: "five times the slots", slots: times(5)},
		{name: "half of the slots", slots: func(fair int) int { return fair/2 + 1 }},
		{name: "one slot", slots: func(int) int { return 1 }},
	}
)

func TestRewards_NoStrategyBeatsItsShare(t *testing.T) {
	needs.Time(t)
	for _, identities := range []int{1, 50} {
		for _, s := range strategies {
			t.Run(fmt.Sprintf("%d identities/%s", identities, s.name), func(t *testing.T) {
				gain := simulate(t, 1, identities, s)
				t.Logf("%.3f times its share", gain)
				require.LessOrEqual(t, gain, 1.1)
				if s.name == honest.name {
					require.Greater(t, gain, 0.95)
				}
			})
		}
	}
	t.Run("without the strict rules", func(t *testing.T) {
		gain := simulate(t, 0, 50, greedy)
		t.Logf("%.3f times its share", gain)
		require.Greater(t, gain, 3.0)
	})
}

// proofsByLayer has for each layer a canonical point and another one, whose slots lie in that layer.
var proofsByLayer = sync.OnceValue(func() *[layers][2]wire.VrfSignature {
	proofs := new([layers][2]wire.VrfSignature)
	drawer := vrf.NewDrawer([32]byte{1})
	for n, lacking := uint64(0), 2*layers; lacking > 0; n++ {
		for variant, head := range drawer.Variants(binary.LittleEndian.AppendUint64(nil, n)) {
			place := &proofs[vrf.EligibleLayer(head, 0, layers)][min(variant, 1)]
			if *place == (wire.VrfSignature{}) {
				*place = head
				lacking--
			}
		}
	}
	return proofs
})

type identity struct {
	atx wire.ATXID
	tortoise.ATX
	strategy
	declared int
	schedule [layers][]wire.VotingEligibility
}

// simulation is the proposal.World of a node.
type simulation struct {
	caseWorld
	t          *testing.T
	rules      strict.Rules
	tortoise   *tortoise.Tortoise
	identities []*identity
	decoded    *tortoise.Decoded
	// opinion is against all blocks before the current layer, and base is the last ballot of an earlier layer.
	opinion    wire.Hash32
	base, last wire.BallotID
}

// simulate returns the attacker's rewards, divided by its share of the weight.
func simulate(t *testing.T, strictFrom wire.EpochID, attackers int, s strategy) float64 {
	n := network.Mainnet()
	if strictFrom > 0 {
		n.RuleVersions = network.RuleSchedule{{Epoch: strictFrom, Version: network.StrictRules}}
	}
	n.Tortoise.MinimalActiveSetWeight = nil
	sim := &simulation{t: t, rules: strict.Of(&n), opinion: tortoise.OpinionHash(nil, false, nil)}
	sim.current = firstLayer + 3*layers // so that no slot count is checked against a set, which favours the attacker
	sim.tortoise = tortoise.New(tortoise.ParamsOf(&n, firstLayer-1), simulatedIndex{sim})
	for range honestIdentities {
		sim.add((totalWeight-attackerWeight)/honestIdentities, honest)
	}
	for range attackers {
		sim.add(attackerWeight/uint64(attackers), s)
	}
	var earned float64
	for layer := range layers {
		earned += sim.play(layer)
	}
	return earned / layers / (float64(attackerWeight) / totalWeight)
}

func (s *simulation) add(weight uint64, how strategy) {
	number := len(s.identities)
	id := &identity{
		atx: wire.ATXID{byte(number), 1}, strategy: how, declared: how.slots(int(weight * allSlots / totalWeight)),
		ATX: tortoise.ATX{Node: wire.NodeID{byte(number)}, Weight: weight, Height: 1, Number: uint32(number)},
	}
	chance := rand.New(rand.NewPCG(uint64(number), 0))
	draws := 1
	if how.drawsEight {
		draws = variants
	}
	for slot := range uint32(id.declared) {
		for variant := range draws {
			layer := chance.IntN(layers)
			earlier := id.schedule[layer]
			if len(earlier) == 0 || earlier[len(earlier)-1].J != slot {
				id.schedule[layer] = append(earlier,
					wire.VotingEligibility{J: slot, Sig: proofsByLayer()[layer][min(variant, 1)]})
			}
		}
	}
	s.identities = append(s.identities, id)
	require.NoError(s.t, s.tortoise.OnATX(simulatedEpoch, id.ATX))
}

// choose returns the slots that an identity declares in a layer, and its proofs.
func (id *identity) choose(layer int) (slots uint32, proofs []wire.VotingEligibility) {
	all := id.schedule[layer]
	if !id.choosesSlots {
		return uint32(id.declared), all
	}
	best := 0.0
	for i, proof := range all {
		if gain := float64(i+1) / float64(proof.J+1); gain > best {
			best = gain
			slots = proof.J + 1
			proofs = all[:i+1]
		}
	}
	return slots, proofs
}

// play returns the attacker's part of the rewards of a layer.
func (s *simulation) play(layer int) float64 {
	selection := hare.Selection{LocalHeights: []uint64{1}, Strict: s.rules.From > 0}
	candidates := make(map[wire.ProposalID]block.Candidate)
	for number, id := range s.identities {
		slots, proofs := id.choose(layer)
		isHonest := number < honestIdentities
		if len(proofs) == 0 || !isHonest && !s.accepts(id, layer, slots, proofs) {
			continue
		}
		proposalID := wire.ProposalID{byte(number)}
		selection.Candidates = append(selection.Candidates, hare.Candidate{
			ID: proposalID, ATX: id.atx, Beacon: simulatedBeacon, Indexed: true,
			Weight: float64(id.Weight) * float64(len(proofs)) / float64(slots),
			Claim:  s.tortoise.Claim(simulatedEpoch, id.atx, slots),
		})
		candidates[proposalID] = block.Candidate{ATX: id.atx, Weight: id.Weight, Slots: slots, Proofs: len(proofs)}
	}
	s.base = s.last
	s.opinion = tortoise.OpinionHash(&s.opinion, false, nil)
	var agreed []block.Candidate
	for _, id := range hare.SelectProposals(simulatedBeacon, selection) {
		agreed = append(agreed, candidates[id])
	}
	plan, err := block.Generate(block.Params{Strict: s.rules}, wire.LayerID(firstLayer+layer), agreed, wire.Hash32{},
		nil)
	require.NoError(s.t, err)
	return s.attackersPart(plan.Rewards)
}

func (s *simulation) attackersPart(weights []wire.AnyReward) (part float64) {
	const subsidy = 1_000_000_000
	shares := make([]rewards.Share, len(weights))
	for i, r := range weights {
		shares[i] = rewards.Share{Num: r.Weight.Num, Denom: r.Weight.Denom}
	}
	amounts, err := rewards.Distribute(subsidy, 0, shares)
	require.NoError(s.t, err)
	for i, amount := range amounts {
		if weights[i].AtxID[0] >= honestIdentities {
			part += float64(amount.Total) / subsidy
		}
	}
	return part
}

// accepts validates and stores a first ballot of the attacker.
func (s *simulation) accepts(id *identity, layer int, slots uint32, proofs []wire.VotingEligibility) bool {
	b := &wire.Ballot{SmesherID: id.Node, EligibilityProofs: proofs, Votes: wire.Votes{Base: s.base}}
	b.Layer = wire.LayerID(firstLayer + layer)
	b.AtxID = id.atx
	b.OpinionHash = s.rules.BindProofs(b.Layer, s.opinion, len(proofs))
	b.EpochData = &wire.EpochData{Beacon: simulatedBeacon, EligibilityCount: slots}
	validator := proposal.Validator{Params: proposal.Params{LayersPerEpoch: layers, LayerSize: 50, Strict: s.rules}}
	_, err := validator.Ballot(s, b)
	if broken, ok := proposal.RuleOf(err); ok && broken.Rule == proposal.RuleVRFVariant {
		return false
	}
	require.NoError(s.t, err)
	return true
}

func (*simulation) VerifyVRF(wire.NodeID, []byte, *wire.VrfSignature) bool { return true }

func (s *simulation) ATX(_ wire.EpochID, id wire.ATXID) (proposal.ATX, bool) {
	atx := s.identities[id[0]].ATX
	return proposal.ATX{Node: atx.Node, Weight: atx.Weight}, true
}

func (s *simulation) DecodeVotes(b *wire.Ballot) (err error) {
	s.decoded, err = s.tortoise.Decode(new(tortoise.BallotOf(b)))
	return err
}

func (s *simulation) StoreBallot(valid *proposal.Valid) (proposal.Stored, error) {
	s.last = valid.ID
	return proposal.Stored{}, s.tortoise.Store(s.decoded, false)
}

type simulatedIndex struct{ *simulation }

func (x simulatedIndex) ATX(_ wire.EpochID, id wire.ATXID) (tortoise.ATX, bool) {
	return x.identities[id[0]].ATX, true
}

func (simulatedIndex) Heights(wire.EpochID) []uint64 { return nil }
