package node

import (
	"context"
	"io"
	"syscall"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

func TestSelfCheck_ExportsAndReports(t *testing.T) {
	server, err := bus.StartServer(bus.ServerConfig{})
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	connect := func(service string) *bus.Conn {
		c, err := bus.Connect(bus.Config{Service: service, Server: server}, bus.Deps{})
		require.NoError(t, err)
		t.Cleanup(c.Close)
		return c
	}
	reports := make(chan contract.ProblemReport, 8)
	_, err = bus.Subscribe(t.Context(), connect(contract.APIService), contract.Problems(contract.StateService),
		bus.Queue{Length: 8},
		func(_ context.Context, r contract.ProblemReport) { reports <- r })
	require.NoError(t, err)

	state := running{bus: connect(contract.StateService)}
	n := &Node{
		cfg:     *configure(t, file{"smeshery.name": "state-1", "main.data-folder": t.TempDir()}.input(t)),
		log:     telemetry.NewLogger(io.Discard, telemetry.DefaultLogConfig()),
		running: map[string]running{contract.StateService: state},
		check:   problems.NewSelfCheck(),
	}
	c, now := newSelfCheck(t.Context(), n, nil), time.Now() // the machine's disk may be almost full
	exported := func(seconds float64) (series []*dto.Metric) {
		stuck := health.Finding{Code: health.MessagesStuck, Value: seconds, Err: syscall.ECONNREFUSED}
		n.check.Reporter(t.Context(), contract.StateService).Set(seconds > 0, stuck)
		now = now.Add(time.Minute)
		c.check(t.Context(), now)
		families, err := c.process.Gather()
		require.NoError(t, err)
		for _, f := range families {
			if f.GetName() == problems.ProcessMetric {
				series = f.GetMetric()
			}
		}
		return series
	}
	require.Empty(t, exported(40), "it has not lasted yet")
	require.Len(t, (<-reports).Pending, 1)

	require.Len(t, exported(100), 1)
	require.Equal(t, contract.ProblemReport{
		Replica: "state-1", Findings: []contract.ProblemFinding{{
			Problem: "MessagesStuck", Value: 100, Error: "connection refused", ErrorClass: "refused",
		}},
	}, <-reports)
	require.Empty(t, exported(0))
	require.Empty(t, (<-reports).Findings)
}

func TestCheckLoad_AtItsLimits(t *testing.T) {
	codes := func(service string, load store.Load) (all []health.Code) {
		for _, found := range checkLoad(service, load) {
			all = append(all, found.Code)
		}
		return all
	}
	require.Empty(t, codes(contract.StateService, store.Load{Connections: 0.9, OldestTransaction: 300}))
	high := store.Load{PoolExhausted: true, Connections: 0.91, OldestTransaction: 301, AsynchronousStandbys: 1}
	ofAll := []health.Code{health.Overloaded, health.DatabaseConnectionsExhausted}
	require.Equal(t, ofAll, codes(contract.GossipService, high))
	require.Equal(t, append(ofAll, health.LongTransaction), codes(contract.StateService, high))
	require.Equal(t, append(ofAll, health.StandbyAsynchronous), codes(contract.ActivationService, high))
}
