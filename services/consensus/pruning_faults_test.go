package consensus

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

var errUnavailable = errors.New("the database is unavailable")

// unknownProgress cannot read how far the state is. A call of PruneBallots panics.
type unknownProgress struct{ oldestRows }

func (*unknownProgress) LastSettled(context.Context) (wire.LayerID, error) { return 0, errUnavailable }

func TestPruning_DeletesNoBallotsWithoutTheProgress(t *testing.T) {
	leader, rows := &leadership{candidate: &candidate{Service: new(Service)}}, new(unknownProgress)
	leader.cfg.Network, leader.cfg.RetainEpochs, leader.term.Tables = network.Mainnet(), 2, rows
	require.ErrorIs(t, leader.prune(t.Context(), leader.cfg.Network.FirstLayer(30)), errUnavailable)
	require.Zero(t, rows.epoch, "nor their active sets")
}
