package eligibility_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/eligibilitytest"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/layerclock"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	honestATX, attackerATX = 1, 2
	seatEpoch, seatLayer   = 2, 8
)

func seatParams(strictFrom wire.EpochID) eligibility.Params {
	return eligibility.Params{
		LayersPerEpoch: 4, EffectiveGenesis: seatLayer - 1, Strict: strict.Rules{From: strictFrom, LayersPerEpoch: 4},
		Clock: layerclock.Clock{Genesis: time.Unix(1, 0), LayerDuration: time.Second},
	}
}

// withBallotsOf returns the history of a node that has first ballots of some identities, each with a set of only
// itself.
func withBallotsOf(atxs ...byte) *eligibilitytest.Records {
	r := &eligibilitytest.Records{
		LayersPerEpoch: 4, Beacons: map[wire.EpochID]wire.Beacon{seatEpoch: {1}},
		ActiveSets: make(map[wire.Hash32][]wire.ATXID),
		ATXs: map[wire.ATXID]eligibilitytest.IndexedATX{
			{honestATX}:   {Node: wire.NodeID{honestATX}, Weight: 9000},
			{attackerATX}: {Node: wire.NodeID{attackerATX}, Weight: 1000},
		},
	}
	for _, atx := range atxs {
		r.ActiveSets[wire.Hash32{atx}] = []wire.ATXID{{atx}}
		r.Ballots = append(r.Ballots, eligibilitytest.BallotRecord{
			Layer: seatLayer, Node: wire.NodeID{atx}, ATX: wire.ATXID{atx},
			Declares: &eligibility.Declaration{ActiveSet: wire.Hash32{atx}, Beacon: wire.Beacon{1}},
		})
	}
	return r
}

// foreignSet is a history in which the attacker's set belongs to another epoch.
type foreignSet struct{ *eligibilitytest.Records }

func (h foreignSet) ActiveSet(epoch wire.EpochID, hash wire.Hash32) (*atxcache.Set, error) {
	if hash == (wire.Hash32{attackerATX}) {
		return nil, eligibility.ErrForeignSet
	}
	return h.Records.ActiveSet(epoch, hash)
}

func TestBuildActiveSet_SkipsTheSetOfAnotherEpoch(t *testing.T) {
	history := foreignSet{withBallotsOf(honestATX, attackerATX)}
	set, err := eligibility.BuildActiveSet(history, seatEpoch)
	require.NoError(t, err)
	require.EqualValues(t, 9000, set.Total, "from the ballots")

	history.Blocks = []eligibilitytest.AppliedBlock{{Layer: seatLayer,
		Rewarded: []wire.ATXID{{honestATX}, {attackerATX}}}}
	set, err = eligibility.BuildActiveSet(history, seatEpoch)
	require.NoError(t, err)
	require.EqualValues(t, 10_000, set.Total, "from the first block")
}

func TestActiveSet_FirstBallotDoesNotOwnTheCommittee(t *testing.T) {
	for strictFrom, total := range map[wire.EpochID]uint64{0: 1000, 1: 10_000} {
		params := seatParams(strictFrom)
		set, err := params.ActiveSet(withBallotsOf(attackerATX), seatEpoch)
		require.NoError(t, err)
		require.Equal(t, total, set.Total)
	}
}

func TestValidate_StrictToleratesAHiddenTenth(t *testing.T) {
	for strictFrom, tolerates := range map[wire.EpochID]bool{0: false, 1: true} {
		without := eligibility.NewOracle(seatParams(strictFrom), withBallotsOf(honestATX), anyProof)
		with := eligibility.NewOracle(seatParams(strictFrom), withBallotsOf(honestATX, attackerATX), anyProof)
		for _, nodes := range [][2]*eligibility.Oracle{{without, with}, {with, without}} {
			sender, receiver := nodes[0], nodes[1]
			for draw := range byte(50) {
				seat := eligibility.Seat{
					Layer: seatLayer, Committee: 800, Node: wire.NodeID{honestATX},
					Proof: vrf.Prove([32]byte{}, []byte{draw}),
				}
				seats, err := sender.Count(seat)
				require.NoError(t, err)
				valid, err := receiver.Validate(seat, seats)
				require.NoError(t, err)
				require.Equal(t, tolerates, valid)
				valid, err = receiver.Validate(seat, seats+seats/3)
				require.NoError(t, err)
				require.False(t, valid, "a third more")
			}
		}
	}
}

func TestCount_StrictGivesOtherVariantsNoSeats(t *testing.T) {
	for strictFrom, hasSeats := range map[wire.EpochID]bool{0: true, 1: false} {
		oracle := eligibility.NewOracle(seatParams(strictFrom), withBallotsOf(honestATX), anyProof)
		seats, err := oracle.Count(eligibility.Seat{
			Layer: seatLayer, Committee: 800, Node: wire.NodeID{honestATX},
			Proof: vrf.NewDrawer([32]byte{}).Prove(nil, 1),
		})
		require.NoError(t, err)
		require.Equal(t, hasSeats, seats > 0)
	}
}
