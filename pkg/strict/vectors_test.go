package strict_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestRules_ApplyFromTheirEpoch(t *testing.T) {
	rules := strict.Rules{From: 3, LayersPerEpoch: 4}
	require.False(t, rules.InLayer(11))
	require.True(t, rules.InLayer(12))
	require.False(t, new(strict.Rules).InLayer(12))
	require.False(t, new(strict.Rules).InEpoch(0))
}

func TestClaimOf_Vectors(t *testing.T) {
	claims := map[string]strict.Claim{
		"plausible": strict.Plausible, "concentrated": strict.Concentrated, "inflated": strict.Inflated,
	}
	vectors.Run(t, "strict/claims", func(t *testing.T, c struct {
		Slots         uint32
		Weight, Total uint64
		MinWeight     uint64 `json:"min_weight"`
		Claim         string
	},
	) {
		rules := strict.Rules{LayersPerEpoch: 4032, LayerSize: 50,
			MinWeights: []network.EpochWeight{{Weight: c.MinWeight}}}
		require.Equal(t, claims[c.Claim], rules.ClaimOf(1, c.Slots, c.Weight, c.Total))
	})
}

func TestBeaconQuorum_Vectors(t *testing.T) {
	vectors.Run(t, "strict/beacon_quorum", func(t *testing.T, c struct {
		Epoch         wire.EpochID
		Current       wire.LayerID `json:"current_layer"`
		MinSlots      uint32       `json:"min_slots"`
		Total, Quorum uint64
	},
	) {
		rules := strict.Rules{LayersPerEpoch: 4032, LayerSize: 50}
		require.Equal(t, c.Quorum, rules.BeaconQuorum(c.Epoch, c.Current, c.Total, c.MinSlots))
	})
}

func TestMaxTicks_Vectors(t *testing.T) {
	vectors.Run(t, "strict/max_ticks", func(t *testing.T, c struct {
		LayerSeconds   int    `json:"layer_seconds"`
		LayersPerEpoch uint32 `json:"layers_per_epoch"`
		TickSize       uint64 `json:"tick_size"`
		MaxTicks       uint64 `json:"max_ticks"`
	},
	) {
		rules := strict.Of(&network.Params{
			LayerDuration: time.Duration(c.LayerSeconds) * time.Second, LayersPerEpoch: c.LayersPerEpoch,
			TickSize: c.TickSize,
		})
		require.Equal(t, c.MaxTicks, rules.MaxTicks)
	})
}

func TestExtraBitsRequired_Vectors(t *testing.T) {
	vectors.Run(t, "strict/newcomers", func(t *testing.T, c struct {
		Newcomers  uint64
		MaxMembers uint64 `json:"max_members"`
		ExtraBits  uint32 `json:"extra_bits"`
	},
	) {
		require.Equal(t, c.ExtraBits, poet.ExtraBitsRequired(c.Newcomers, c.MaxMembers))
	})
}

func TestVRF_Vectors(t *testing.T) {
	vectors.Run(t, "strict/vrf", func(t *testing.T, c struct {
		Key, Message, Proof, Ticket vectors.Hex
		Seats                       uint16
		Canonical                   bool
	},
	) {
		proof := wire.VrfSignature(c.Proof)
		require.True(t, vrf.Verify(wire.NodeID(c.Key), c.Message, proof))
		require.Equal(t, c.Canonical, vrf.IsCanonical(proof))
		ticket := vrf.Ticket(proof, c.Seats)
		require.Equal(t, []byte(c.Ticket), ticket[:len(c.Ticket)])
	})
}

func TestTicket_DoesNotDependOnTheProversNonce(t *testing.T) {
	seed := [32]byte{7}
	usual := vrf.Prove(seed, []byte("m"))
	chosen := vrf.NewDrawer(seed).Prove([]byte("m"), 0)
	require.NotEqual(t, usual, chosen)
	require.Equal(t, vrf.Ticket(usual, 3), vrf.Ticket(chosen, 3))
}
