package p2p

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/p2p/host/eventbus"
	"github.com/libp2p/go-libp2p/p2p/protocol/holepunch"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/services/gossip"
)

// A peer that connects before the host runs is served nevertheless.
func TestHost_AcceptsWhenItServes(t *testing.T) {
	server, client := listen(t, localConfig(t)), listen(t, localConfig(t))
	connected := make(chan error, 1)
	infos, err := addrInfos(server.Addrs())
	require.NoError(t, err)
	go func() { connected <- client.libp2p.Connect(t.Context(), infos[0]) }()
	require.Never(t, func() bool { return len(connected) > 0 }, 50*time.Millisecond, tick)
	run(t, server, gossip.Handlers{
		Serve: map[string]gossip.ServeFunc{"a/1": respondWith(func(r []byte) ([]byte, error) { return r, nil })},
	})
	require.NoError(t, <-connected)
	reply, err := ask(client, server, []byte("x"))
	require.NoError(t, err)
	require.Equal(t, "x", string(reply))
}

func TestDescribe(t *testing.T) {
	client, server := pair(t, func(c *Config) { c.DisableDHT, c.ForceDHTServer = false, true },
		map[string]gossip.ServeFunc{
			"a/1": respondWith(func(r []byte) ([]byte, error) { return make([]byte, 1000), nil }),
		})
	for _, size := range []int{1, 1, peer.MaxRequest + 1} {
		_, err := ask(client, server, make([]byte, size))
		require.Equal(t, size > peer.MaxRequest, err != nil)
	}
	require.Eventually(t, func() bool { return server.Describe().Peers[0].Server.Succeeded == 2 }, patience, tick)
	of := client.Describe()
	require.Equal(t, client.ID(), of.ID)
	require.NotEmpty(t, of.Listen)
	require.False(t, of.DHTServer)
	require.Len(t, of.Peers, 1)
	p := of.Peers[0]
	require.Equal(t, server.ID(), p.ID)
	require.Equal(t, []string{contract.PeerBootnode}, p.Tags)
	require.EqualValues(t, 2, p.Client.Succeeded)
	require.Zero(t, p.Client.Failed, "nothing was sent")
	require.Positive(t, p.Client.Took)
	require.Greater(t, p.Traffic.Received, uint64(2000))
	require.Len(t, p.Connections, 1)
	require.True(t, p.Connections[0].Outbound)
	require.Contains(t, server.Addrs()[0], p.Connections[0].Address)
	require.Greater(t, of.Traffic["a/1"].Received, uint64(2000))
	require.Greater(t, of.Traffic[contract.TotalTraffic].Received, of.Traffic["a/1"].Received)
	require.Eventually(t, func() bool {
		return client.Describe().Peers[0].Traffic.ReceiveRate.Short > 0
	}, patience, tick)
	require.True(t, server.Describe().DHTServer)
	require.False(t, server.Describe().Peers[0].Connections[0].Outbound)

	client.activity.Trace(&holepunch.Event{Remote: server.libp2p.ID(), Evt: &holepunch.EndHolePunchEvt{Success: true}})
	require.True(t, client.Describe().Peers[0].Connections[0].Punched)
}

func TestLocation(t *testing.T) {
	h := listen(t, localConfig(t))
	run(t, h, gossip.Handlers{})
	requirePeers(t, h, 0)
	nat, err := h.libp2p.EventBus().Emitter(new(event.EvtNATDeviceTypeChanged), eventbus.Stateful)
	require.NoError(t, err)
	reachable, err := h.libp2p.EventBus().Emitter(new(event.EvtLocalReachabilityChanged), eventbus.Stateful)
	require.NoError(t, err)
	for _, e := range []event.EvtNATDeviceTypeChanged{
		{TransportProtocol: network.NATTransportTCP, NatDeviceType: network.NATDeviceTypeEndpointDependent},
		{TransportProtocol: network.NATTransportUDP, NatDeviceType: network.NATDeviceTypeEndpointIndependent},
	} {
		require.NoError(t, nat.Emit(e))
	}
	require.NoError(t, reachable.Emit(event.EvtLocalReachabilityChanged{Reachability: network.ReachabilityPrivate}))
	require.Eventually(t, func() bool {
		of := h.Describe()
		return of.NATUDP == contract.NATCone && of.NATTCP == contract.NATSymmetric &&
			of.Reachability == contract.Private
	}, patience, tick)
	require.False(t, h.needsPeers(), "TCP is the only transport, and no peer can connect through its NAT")
	require.NoError(t, reachable.Emit(event.EvtLocalReachabilityChanged{Reachability: network.ReachabilityPublic}))
	require.Eventually(t, h.needsPeers, patience, tick)
	require.NoError(t, errors.Join(nat.Close(), reachable.Close()))
}

// samples returns each series as its name, the values of its labels by their names, and its value.
func samples(t *testing.T, registry prometheus.Gatherer) (out []string) {
	families, err := registry.Gather()
	require.NoError(t, err)
	for _, f := range families {
		for _, m := range f.GetMetric() {
			text := f.GetName()
			for _, l := range m.GetLabel() {
				text += " " + l.GetValue()
			}
			value := m.GetGauge().GetValue() + m.GetCounter().GetValue() + float64(m.GetHistogram().GetSampleCount())
			out = append(out, fmt.Sprintf("%s %g", text, value))
		}
	}
	return out
}

func TestMetrics(t *testing.T) {
	registry := prometheus.NewPedanticRegistry()
	c := localConfig(t)
	h, err := Listen(c, Deps{Registry: registry})
	require.NoError(t, err)
	run(t, h, gossip.Handlers{})
	other := listen(t, localConfig(t, h.Addrs()...))
	run(t, other, gossip.Handlers{})
	requirePeers(t, other, 1)
	require.NoError(t, other.Publish(contract.TopicATX, []byte("x")))
	for _, want := range []string{
		"connections inbound 1", "mesh_peers atx 1", "peer_messages_total accepted atx 1", "validation_seconds atx 1",
	} {
		require.Eventually(t, func() bool {
			return slices.Contains(samples(t, registry), metricPrefix+want)
		}, patience, tick, want)
	}
	require.PanicsWithError(t, "duplicate metrics collector registration attempted", func() {
		_, _ = Listen(localConfig(t), Deps{Registry: registry})
	})
}

// The metrics of TCP come from libp2p, for all hosts of the process.
func TestMetrics_OfTheTransport(t *testing.T) {
	registry := prometheus.NewPedanticRegistry()
	c := localConfig(t)
	c.TransportMetrics = true
	h, err := Listen(c, Deps{Registry: registry})
	require.NoError(t, err)
	run(t, h, gossip.Handlers{})
	other := listen(t, localConfig(t, h.Addrs()...))
	run(t, other, gossip.Handlers{})
	requirePeers(t, other, 1)
	for _, name := range []string{"tcp_connections_new_total incoming ", "tcp_rtt "} {
		require.Condition(t, func() bool {
			return slices.ContainsFunc(samples(t, registry), func(s string) bool {
				return strings.HasPrefix(s, metricPrefix+name)
			})
		}, name)
	}
}
