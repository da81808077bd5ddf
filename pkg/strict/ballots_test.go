package strict_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

type ballotCase struct {
	Slots           uint32
	Variant         int
	VoteHeight      uint64 `json:"vote_height"`
	EmptySet        bool   `json:"empty_set"`
	Known           bool   `json:"known_with_other_proofs"`
	Strict, Without proposal.Rule
}

const (
	caseEpoch     = 3
	caseLayers    = 4
	caseWeight    = 10
	caseSetWeight = 100
)

// unsigned accepts each signature.
type unsigned struct{}

func (unsigned) Verify(signing.Domain, wire.NodeID, []byte, wire.EdSignature) bool { return true }

// caseWorld is a node that has all that the proposal of a case depends on.
type caseWorld struct {
	ballotCase
	smesher wire.NodeID
	current wire.LayerID
}

func (w caseWorld) Layers() (processed, current wire.LayerID) { return 0, w.current }
func (w caseWorld) BallotKnown(wire.BallotID) bool            { return w.Known }
func (caseWorld) Reference(wire.BallotID) (proposal.Reference, bool) {
	return proposal.Reference{}, false
}
func (caseWorld) Obtain(*wire.Ballot) error                            { return nil }
func (caseWorld) DecodeVotes(*wire.Ballot) error                       { return nil }
func (caseWorld) StoreBallot(*proposal.Valid) (proposal.Stored, error) { return proposal.Stored{}, nil }
func (caseWorld) ProposalKnown(wire.ProposalID) bool                   { return false }
func (caseWorld) ObtainTxs([]wire.TransactionID) error                 { return nil }
func (caseWorld) StoreProposal(*proposal.Arrival) error                { return nil }

func (w caseWorld) ATX(wire.EpochID, wire.ATXID) (proposal.ATX, bool) {
	return proposal.ATX{Node: w.smesher, Weight: caseWeight}, true
}

func (w caseWorld) ActiveSetWeight(b *wire.Ballot) (uint64, error) {
	if w.EmptySet {
		return 0, proposal.CheckSetSize(b.EpochData.ActiveSetHash, 0)
	}
	return caseSetWeight, nil
}

func (caseWorld) VerifyVRF(node wire.NodeID, message []byte, proof *wire.VrfSignature) bool {
	return vrf.Verify(node, message, *proof)
}

// proposal uses the first slot, in whichever layer that lies.
func (c ballotCase) proposal() *wire.Proposal {
	seed := [32]byte{1}
	beacon := wire.Beacon{1}
	key := signing.NewKey(seed)
	proof := vrf.NewDrawer(seed).Prove(proposal.SlotMessage(beacon, caseEpoch, 0, 0), c.Variant)
	p := new(wire.Proposal)
	p.Layer = vrf.EligibleLayer(proof, caseEpoch, caseLayers)
	p.SmesherID = key.NodeID()
	p.AtxID = wire.ATXID{1}
	p.EpochData = &wire.EpochData{Beacon: beacon, EligibilityCount: c.Slots}
	p.Votes.Support = []wire.Vote{{ID: wire.BlockID{1}, LayerID: p.Layer - 1, Height: c.VoteHeight}}
	p.EligibilityProofs = []wire.VotingEligibility{{Sig: proof}}
	if c.Known {
		p.EligibilityProofs = append(p.EligibilityProofs, wire.VotingEligibility{J: c.Slots})
	}
	return p
}

func TestProposal_Vectors(t *testing.T) {
	vectors.Run(t, "strict/ballots", func(t *testing.T, c ballotCase) {
		p := c.proposal()
		verdict := func(strictFrom wire.EpochID, epochsLater wire.LayerID) proposal.Rule {
			validator := proposal.Validator{Params: proposal.Params{
				LayersPerEpoch: caseLayers, LayerSize: 50, MaxExceptions: 10, Verifier: unsigned{},
				Strict: strict.Rules{From: strictFrom, LayersPerEpoch: caseLayers, LayerSize: 50},
			}}
			world := caseWorld{c, p.SmesherID, p.Layer + epochsLater*caseLayers}
			_, err := validator.Gossip(world, codec.MustEncode(p))
			if broken, ok := proposal.RuleOf(err); ok {
				return broken.Rule
			}
			require.NoError(t, err)
			return ""
		}
		require.Equal(t, c.Without, verdict(0, 0))
		require.Equal(t, c.Without, verdict(caseEpoch+1, 0), "before the switch")
		for epochsLater := range wire.LayerID(3) {
			require.Equal(t, c.Strict, verdict(caseEpoch-1, epochsLater), "%d epochs later", epochsLater)
		}
	})
}
