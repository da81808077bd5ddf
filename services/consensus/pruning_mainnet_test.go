package consensus

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// oldestRows records the first layer or epoch that pruning keeps.
type oldestRows struct {
	db.Tables
	certificates wire.LayerID
	epoch        wire.EpochID
}

func (r *oldestRows) PruneCertificates(_ context.Context, oldest wire.LayerID) error {
	r.certificates = oldest
	return nil
}

func (r *oldestRows) PruneEpochs(_ context.Context, oldest wire.EpochID) error {
	r.epoch = oldest
	return nil
}

func TestPruning_WithMainnetsTimes(t *testing.T) {
	params, rows := network.Mainnet(), new(oldestRows)
	leader := &leadership{candidate: &candidate{Service: new(Service)}}
	leader.cfg.Network, leader.term.Tables = params, rows
	for layer := params.FirstLayer(30); layer <= params.FirstLayer(31); layer++ {
		require.NoError(t, leader.prune(t.Context(), layer))
		window, last := layer-wire.LayerID(params.Tortoise.WindowSize), params.Epoch(layer)-1
		require.LessOrEqual(t, rows.certificates, layer-wire.LayerID(params.Tortoise.Hdist), "peers ask for them")
		require.LessOrEqual(t, rows.epoch, params.Epoch(window), "ballots in the tortoise's window name active sets")
		require.LessOrEqual(t, oldestBallots(&params, layer, 2), last, "the status has the last epoch's eligibilities")
		require.Less(t, oldestBallots(&params, layer, 2), params.Epoch(window), "a start counts them")
	}
}
