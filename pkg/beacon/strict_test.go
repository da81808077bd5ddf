package beacon

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/fixed"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

func strictParams(from wire.EpochID) Params {
	p := testParams(4, time.Second)
	p.Strict = strict.Rules{From: from, LayersPerEpoch: p.LayersPerEpoch}
	return p
}

func TestStrict_ProtocolComputesNoBeaconOfAStrictEpoch(t *testing.T) {
	for _, n := range runEpoch3(t, strictParams(5)).nodes {
		require.Len(t, n.records, 1)
	}
	for _, n := range runEpoch3(t, strictParams(4)).nodes {
		require.Empty(t, n.records)
	}
}

func TestStrict_MessagesForAStrictEpochAreIgnored(t *testing.T) {
	for from, runs := range map[wire.EpochID]bool{4: false, 5: true} {
		p := strictParams(from)
		protocol, _ := New(p.epochStart(3), p, nil, nil)
		protocol.SetSync(true, true)
		out, _ := protocol.Handle(p.epochStart(3), TopicProposal, []byte("malformed"))
		require.Equal(t, runs, out.Action == validation.Reject, "strict from %d", from)
	}
}

// runEpoch3 lets six nodes run through the epoch in which the protocol would compute the beacon of epoch 4.
func runEpoch3(t *testing.T, p Params) *world {
	var identities []vectorIdentity
	for i := range byte(6) {
		seed := [32]byte{i}
		key := signing.NewKey(seed)
		id := key.NodeID()
		identities = append(identities, vectorIdentity{
			Node: id[:], Key: seed[:], Units: 2, Weight: 10, Received: vectorDuration(-time.Hour),
		})
	}
	state, keys := populate([]byte("genesis"), p, 3, identities)
	w := &world{t: t, chain: state, keys: keys}
	for _, a := range state.atxs[3] {
		w.add(p.epochStart(3).Add(-time.Second), p, a.Node)
	}
	w.run(p.epochStart(4).Add(-time.Second))
	return w
}

func TestStrict_BallotsNeedAQuorumInAnyOrder(t *testing.T) {
	const quorum = 125 // of 1,000
	honest := wire.Beacon{1}
	forged := wire.Beacon{2}
	reports := map[wire.Beacon]BallotReport{
		forged: {Ballot: wire.BallotID{2}, Beacon: forged, Proofs: 100, Per: fixed.Int(1), Quorum: quorum},
		honest: {Ballot: wire.BallotID{1}, Beacon: honest, Proofs: 2, Per: fixed.Int(100), Quorum: quorum},
	}
	for _, order := range [][]wire.Beacon{{forged, honest}, {honest, forged}} {
		p := strictParams(1)
		protocol, _, _ := start(t, p, crowd(p, 3, 3))
		for _, beacon := range order {
			_, err := protocol.ReportBallot(3, reports[beacon])
			require.NoError(t, err)
		}
		adopted, _, err := protocol.Beacon(3)
		require.NoError(t, err)
		require.Equal(t, honest, adopted)
	}
}
