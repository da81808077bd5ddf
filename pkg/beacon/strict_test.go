package beacon

import (
	"math/rand/v2"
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

func TestStrict_NodesAgreeOnABeacon(t *testing.T) {
	p := strictParams(1)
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
	require.Len(t, w.nodes[0].records, 1)
	for _, n := range w.nodes {
		require.Equal(t, w.nodes[0].records, n.records)
	}
}

func TestStrict_FirstVoteCountsOnce(t *testing.T) {
	for from, action := range map[wire.EpochID]validation.Action{0: validation.Accept, 1: validation.Ignore} {
		p := strictParams(from)
		protocol, now, _ := start(t, p, crowd(p, 3, 3))
		out, _ := protocol.Handle(now, TopicFirstVote, firstVoteOf(3, identity(0), Proposal{1}, Proposal{1}))
		require.Equal(t, action, out.Action)
	}
}

func TestStrict_ProposalsFollowTheWeight(t *testing.T) {
	const small, large = 20_000, 9 * 20_000 // many identities of weight 1 have a tenth
	p := strictParams(1)
	state := &epochState{weighed: &weighedThresholds{params: &p, total: small + large}}
	chance := rand.NewChaCha8([32]byte{})
	proposals := func(identities int, weight uint64) (count int) {
		_, threshold := state.thresholdsOf(&ATX{Weight: weight})
		for range identities {
			var proof wire.VrfSignature
			_, _ = chance.Read(proof[:])
			if threshold.Passes(&proof) {
				count++
			}
		}
		return count
	}
	require.Less(t, proposals(small, 1), 12, "about 4 of 42")
	require.Greater(t, proposals(180, large/180), 20, "about 34")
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
