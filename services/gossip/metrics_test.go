package gossip

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/internal/syncing"
)

// gathered returns the values of metrics and the sums of histograms that are not 0, by name and labels.
func gathered(t *testing.T, m *spacemeshMetrics) map[string]float64 {
	r := prometheus.NewPedanticRegistry()
	r.MustRegister(m, m.latency, m.processed, m.received, m.receivedBytes, m.delivered, m.deliveredBytes)
	families, err := r.Gather()
	require.NoError(t, err)
	out := make(map[string]float64)
	for _, f := range families {
		for _, series := range f.GetMetric() {
			key := f.GetName()
			for _, l := range series.GetLabel() {
				key += " " + l.GetValue()
			}
			value := series.GetCounter().GetValue() + series.GetGauge().GetValue()
			value += series.GetHistogram().GetSampleSum()
			if value != 0 {
				out[key] = value
			}
		}
	}
	return out
}

func TestSpacemeshMetrics_LatencyOfValidMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := network.Fastnet()
		n.Genesis.Time, n.Hare3.PreroundDelay = time.Now(), 3*time.Second
		m := newSpacemeshMetrics(nil, &n, NoPeers{})
		time.Sleep(time.Second)
		proposal, vote := codec.MustEncode(new(wire.LayerID)), codec.MustEncode(new(wire.HareBody))
		for _, a := range []validation.Action{validation.Accept, validation.Reject, validation.Unknown} {
			m.countValidated(contract.TopicProposal, proposal, time.Now(), a)
		}
		m.observeLatency(contract.TopicHare3, vote, time.Now())
		m.observeLatency(contract.TopicBeaconProposal, codec.MustEncode(new(wire.BeaconProposalMessage)), time.Now())
		require.Equal(t, map[string]float64{
			"spacemesh_message_latency_seconds pp1 pos pp1":         1,
			"spacemesh_message_latency_seconds /h/3.0 neg preround": 2,
			"spacemesh_message_latency_seconds b1 pos bp1":          1,
			"spacemesh_p2p_received_messages_count pp1":             3,
			"spacemesh_p2p_received_messages_bytes pp1":             3,
			"spacemesh_p2p_delivered_messages_count pp1":            1,
			"spacemesh_p2p_delivered_messages_bytes pp1":            1,
		}, gathered(t, m))
	})
}

func TestSpacemeshMetrics_OnlyTheSyncerHasAState(t *testing.T) {
	m := newSpacemeshMetrics(nil, new(network.Fastnet()), NoPeers{})
	require.Empty(t, gathered(t, m), "a standby must not report that the node is not synced")
	m.position.Store(new(func() syncing.Position {
		return syncing.Position{Sync: catchup.GossipSync, ATXSynced: true, Complete: 9, Processed: 7}
	}))
	require.Equal(t, map[string]float64{
		"spacemesh_syncer_sync_state gossip": 1, "spacemesh_syncer_sync_state atx_synced": 1,
		"spacemesh_syncer_layer": 7, "spacemesh_syncer_layers opinion": 7, "spacemesh_syncer_layers data": 9,
	}, gathered(t, m))
}
