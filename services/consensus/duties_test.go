package consensus

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
	"github.com/smeshery/smeshery/services/consensus/internal/signer"
)

// newLeader returns a leader of mainnet that has only a bus, a log and the metrics of its duties.
func newLeader(t *testing.T, memory *bus.Memory) *leadership {
	conn, err := memory.Connect(contract.ConsensusService, bus.Deps{})
	require.NoError(t, err)
	t.Cleanup(conn.Close)
	l := &leadership{candidate: &candidate{Service: new(Service)}}
	l.cfg.Network, l.deps.Bus, l.deps.Log = network.Mainnet(), conn, slog.New(slog.DiscardHandler)
	l.metrics.duties = newDuties(prometheus.NewRegistry())
	return l
}

// firstDuty ends a layer with a panic in its first duty, because the later ones need an engine.
type firstDuty struct{ db.Tables }

func (firstDuty) HeldIdentities(context.Context) ([]activation.HeldIdentity, error) {
	panic(firstDuty{})
}

func TestLayer_WaitsForALateRenewalUntilThePreround(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLeader(t, bus.NewMemory())
		l.cfg.Network.Genesis.Time = time.Now()
		l.calendar, l.clock.Now = l.cfg.Network.Clock(), time.Now
		l.signer = signer.New(firstDuty{}, l.deps.Bus, func() bool { return true }, l.deps.Log)

		renewed := time.Now().Add(3 * time.Second)
		l.term.Trusted = func() bool { return !time.Now().Before(renewed) }
		require.PanicsWithValue(t, firstDuty{}, func() { l.doLayerDuties(t.Context(), 0) }, "the layer was skipped")
		require.WithinDuration(t, renewed, time.Now(), 0)

		l.term.Trusted = func() bool { return false }
		l.doLayerDuties(t.Context(), 0)
		require.Equal(t, l.cfg.Network.Preround(0), time.Since(l.calendar.Start(0)))
	})
}
