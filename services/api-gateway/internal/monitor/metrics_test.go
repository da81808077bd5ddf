package monitor

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// gathered returns the value of each series of a collector, by the values of its labels.
func gathered(t *testing.T, collector prometheus.Collector) map[string]float64 {
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(collector)
	families, err := registry.Gather()
	require.NoError(t, err)
	values := make(map[string]float64)
	for _, family := range families {
		for _, series := range family.GetMetric() {
			var labels string
			for _, label := range series.GetLabel() {
				labels += "/" + label.GetValue()
			}
			values[labels] = series.GetGauge().GetValue()
		}
	}
	return values
}

func TestStatusMetrics_HaveTheTopOfTheStatus(t *testing.T) {
	now := time.Unix(1_000_000, 0)
	m := &Monitor{node: &node.Node{Now: func() time.Time { return now }}}
	require.Empty(t, gathered(t, statusMetrics{m}))

	m.current.Store(&Snapshot{Status: &pb.Status{
		NextDeadline: deadline("epoch ends", now.Add(time.Hour)),
		Problems: []*pb.Problem{
			{Alert: "Cause", Critical: true, Consequences: []*pb.Problem{{Alert: "Effect"}}},
			{Alert: "InTwoServices"},
			{Alert: "InTwoServices"},
		},
		Notices: []*pb.Problem{{Alert: "Starting", Consequences: []*pb.Problem{{Alert: "Idle", Critical: true}}}},
	}})
	require.Equal(t, map[string]float64{
		"//Cause/critical":        1,
		"/Cause/Effect/warning":   1,
		"//InTwoServices/warning": 1,
		"//Starting/notice":       1,
		"/Starting/Idle/notice":   1,
		"/epoch ends":             3600,
	}, gathered(t, statusMetrics{m}))
}

func TestNodeInfo_IsTheSameOnlyForGatewaysOfOneDatabase(t *testing.T) {
	gatewayOf := func(s *seeded) *nodeInfo {
		m := &Monitor{node: &node.Node{DB: s.reader}}
		m.current.Store(&Snapshot{Status: &pb.Status{Services: []*pb.Service{{Name: Postgres}}}})
		return &nodeInfo{monitor: m}
	}
	one := seed(t, network.Fastnet())
	gateway := gatewayOf(one)
	id := gathered(t, gateway)
	require.Len(t, id, 1)
	require.Equal(t, id, gathered(t, gatewayOf(one)))
	require.NotEqual(t, id, gathered(t, gatewayOf(seed(t, network.Fastnet()))))

	gateway.monitor.current.Store(&Snapshot{Status: new(pb.Status)})
	gateway.readAt = time.Time{}
	require.Equal(t, id, gathered(t, gateway), "the id must outlast Postgres")
}
