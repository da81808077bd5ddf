package node

import (
	"context"
	"io"
	"log/slog"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// The problem begins minutes after its error, which is logged only once.
func TestSelfCheck_FindsTheErrorOfAFaultThatIsObservedLate(t *testing.T) {
	n := &Node{
		cfg: *configure(t, file{"main.data-folder": t.TempDir()}.input(t)),
		log: telemetry.NewLogger(io.Discard, telemetry.DefaultLogConfig()),
	}
	record := slog.NewRecord(time.Now().Add(-problems.WorkerWait), slog.LevelWarn, "GPU workers not found; waiting", 0)
	record.Add("err", "no such host")
	require.NoError(t, n.logOf(contract.PostWorkerService).Handler().Handle(t.Context(), record))
	found := problems.Finding{Problem: problems.Named("GPUWorkerUnavailable")}
	c := newSelfCheck(n, nil)
	c.tracker.Update(time.Now(), []problems.Finding{found})
	require.Contains(t, c.describe(found).Error, "no such host")
}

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

	state := running{bus: connect(contract.StateService), registry: prometheus.NewRegistry()}
	age := prometheus.NewGauge(prometheus.GaugeOpts{Name: "smeshery_state_outbox_oldest_seconds"})
	state.registry.MustRegister(age)
	n := &Node{
		cfg:     *configure(t, file{"smeshery.name": "state-1", "main.data-folder": t.TempDir()}.input(t)),
		log:     telemetry.NewLogger(io.Discard, telemetry.DefaultLogConfig()),
		running: map[string]running{contract.StateService: state},
	}
	c, now := newSelfCheck(n, nil), time.Now() // the machine's disk may be almost full
	exported := func(seconds float64) (series []*dto.Metric) {
		age.Set(seconds)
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
	n.log.Warn("publishing the outbox failed; retrying", "err", "of the process")
	n.logOf(contract.StateService).Warn("publishing the outbox failed; retrying", "err", "no stream")
	require.Len(t, exported(100), 1)
	require.Equal(t, contract.ProblemReport{
		Replica: "state-1", Findings: []contract.ProblemFinding{{
			Problem: "MessagesStuck", Subject: "A message has waited {duration} in the state outbox",
			Value: 100, Error: "publishing the outbox failed: no stream",
		}},
	}, <-reports)
	require.Empty(t, exported(0))
	require.Empty(t, (<-reports).Findings)
}
