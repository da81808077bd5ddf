package apigateway_test

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

// The gateway has no console and no client. No process of consensus runs.
func TestProblems_AreExportedWithoutClients(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	registry := prometheus.NewPedanticRegistry()
	var passed atomic.Int64
	startWithRequests(t, func(d *apigateway.Deps) {
		start := d.Now()
		d.Registry, d.Now = registry, func() time.Time { return start.Add(time.Duration(passed.Load())) }
	})
	require.EventuallyWithT(t, func(t *assert.CollectT) {
		passed.Add(int64(time.Second))
		families, err := registry.Gather()
		require.NoError(t, err)
		var series []string
		for _, f := range families {
			for _, m := range f.Metric {
				if f.GetName() == problems.NodeMetric {
					series = append(series, fmt.Sprint(m.Label[2].GetValue(), " ", m.Label[1].GetValue()))
				}
			}
		}
		require.Contains(t, series, "ServiceDown consensus")
	}, time.Minute, 50*time.Millisecond)
}

func TestProblems_OfProcessesAreInTheStatus(t *testing.T) {
	t.Parallel()
	g := startWithRequests(t)
	worker, report := g.Connect(contract.PostWorkerService), contract.ProblemReport{
		Replica: "rack7", Findings: []contract.ProblemFinding{{Problem: "DiskFull", Subject: "post", Value: 1 << 20}},
	}
	require.ErrorIs(t, bus.Notify(worker, contract.Problems(contract.StateService), report), contract.ErrNotInContract)
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		require.NoError(c, bus.Notify(worker, contract.Problems(contract.PostWorkerService), report))
		s, err := pb.NewNodeServiceClient(g.conn).GetStatus(t.Context(), new(pb.GetStatusRequest))
		require.NoError(c, err)
		at := slices.IndexFunc(s.Problems, func(p *pb.Problem) bool { return p.Alert == "DiskFull" })
		require.NotEqual(c, -1, at)
		require.Equal(c, "The disk with the post directory has only 1.0 MiB free", s.Problems[at].Summary)
		require.Equal(c, "process rack7 reports this", s.Problems[at].Detail)
	}, time.Minute, 50*time.Millisecond)
}
