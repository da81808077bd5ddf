package importer_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// united checks the identity of two directories in epoch 4, in both orders.
func united(t *testing.T, a, b *old, check func(*importer.Identity)) {
	for _, order := range [][]*old{{a, b}, {b, a}} {
		var plans []*importer.Plan
		for _, o := range order {
			p, err := o.read(4*time.Minute, false)
			require.NoError(t, err)
			plans = append(plans, p)
		}
		importer.Unite(plans)
		all := slices.Concat(plans[0].Identities, plans[1].Identities)
		require.Len(t, all, 1)
		require.NoError(t, all[0].Records.Check(&a.params))
		check(all[0])
	}
}

func (o *old) challenge(epoch int, previous wire.ATXID) {
	o.local("challenge", map[string]any{"epoch": epoch, "sequence": 8, "prev_atx": previous[:], "pos_atx": b32(6)})
}

func (o *old) nipost(nonce int) {
	o.local("nipost", map[string]any{
		"post_nonce": nonce, "post_indices": []byte{3}, "post_pow": 5, "num_units": 2, "vrf_nonce": 6,
		"labels_per_unit": 128, "poet_proof_membership": codec.MustEncode(new(wire.MerkleProofV1)),
		"poet_proof_ref": b32(8),
	})
}

func TestUnite_HasBothHistoriesAndNoOutdatedProgress(t *testing.T) {
	behind, ahead := newOld(t), newOld(t)
	behind.publish(1)
	behind.challenge(5, behind.publish(2).ID())
	ahead.publish(2)
	last := ahead.publish(3).ID()
	united(t, behind, ahead, func(i *importer.Identity) {
		var epochs []uint32
		for _, s := range i.Records.Signed {
			epochs = append(epochs, s.Major)
		}
		require.ElementsMatch(t, []uint32{1, 2, 3}, epochs)
		require.Equal(t, last, i.Records.LastATX.ID)
		require.Nil(t, i.Records.Progress.Challenge, "it would give the ATX of epoch 2 a second successor")
		require.Empty(t, i.Conflict)
	})
	behind.publish(3, wire.ATXID{99})
	united(t, behind, ahead, func(i *importer.Identity) { require.Equal(t, "atx 3", i.Conflict) })
}

func TestUnite_SignsNoATXThatTheOtherNodeMayHaveSigned(t *testing.T) {
	a, b := newOld(t), newOld(t)
	for _, o := range []*old{a, b} {
		o.challenge(4, o.publish(3).ID())
	}
	closed := func(i *importer.Identity) bool {
		return slices.ContainsFunc(i.Records.Closed, func(q records.Closed) bool {
			return q.Kind == "atx" && q.Through == 4
		})
	}
	a.nipost(1)
	united(t, a, b, func(i *importer.Identity) {
		require.Equal(t, a.dir, i.Dir)
		require.False(t, closed(i))
	})
	b.nipost(2)
	united(t, a, b, func(i *importer.Identity) { require.True(t, closed(i)) })
}
