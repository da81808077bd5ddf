package multinode

import (
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"math"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/state"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// BenchmarkHareRounds runs layers of a standalone network with hare rounds of 100 ms, including
// the guard's transactions in Postgres, NATS and gossip. An operation is a layer. The durations
// are from the start of a round until local messages are validated (handled), and until gossip
// publishes one of them (out). Run it with -benchtime 10x or so.
func BenchmarkHareRounds(b *testing.B) {
	for _, identities := range []int{100, 1000} {
		b.Run(fmt.Sprint(identities), func(b *testing.B) { hareRounds(b, identities) })
	}
}

// warm is the number of layers before the first measured one.
const warm = 2

// rounds records hare's log messages and published messages. It is the services' log handler and
// gossip's network.
type rounds struct {
	gossip.NoPeers
	slog.Handler
	params network.Params

	mu           sync.Mutex
	handled, out []time.Duration
	sent, late   int64
	warned       map[string]int
}

func hareRounds(b *testing.B, identities int) {
	params := network.Standalone()
	params.LayersPerEpoch = 1000
	first := params.FirstEffectiveGenesis() + 1
	begin := time.Now().Add(10 * time.Second)
	params.Genesis.Time = begin.Add(-time.Duration(first) * params.LayerDuration)
	r := &rounds{Handler: slog.DiscardHandler, params: params, warned: make(map[string]int)}
	registry := r.serve(b, identities, first)
	layers := warm
	sleepUntil(begin.Add(warm*params.LayerDuration - 500*time.Millisecond))
	r.mu.Lock()
	r.handled, r.out, r.sent, r.late = nil, nil, 0, 0
	r.mu.Unlock()
	failed, cpu := failures(b, registry), cpuTime()
	for b.Loop() {
		layers++
		sleepUntil(begin.Add(time.Duration(layers)*params.LayerDuration - 500*time.Millisecond))
	}
	layers -= warm
	cpu = cpuTime() - cpu
	r.mu.Lock()
	defer r.mu.Unlock()
	percentiles(b, "handled", r.handled)
	percentiles(b, "out", r.out)
	b.ReportMetric(cpu.Seconds()/float64(layers), "cpu-s/layer")
	b.ReportMetric(float64(r.sent)/float64(layers), "sent/layer")
	b.ReportMetric(float64(r.late)/float64(layers), "late/layer")
	b.ReportMetric(float64(failures(b, registry)-failed), "failed-layers")
	b.ReportMetric(0, "ns/op")
	b.Log(r.warned)
}

// serve runs a node whose identities have ATXs for the first epoch.
func (r *rounds) serve(b *testing.B, identities int, first wire.LayerID) *prometheus.Registry {
	dir := filepath.Join(b.TempDir(), keyfile.Dir)
	url := storetest.URL(b, consensus.Schema(), activation.Schema(), state.Schema())
	admin := storetest.Open(b, url, "")
	for i := range identities {
		var seed [32]byte
		binary.BigEndian.PutUint32(seed[:], uint32(i+1))
		key := signing.NewKey(seed)
		file := keyfile.Identity{Name: fmt.Sprintf("%04d.key", i), Key: key}
		require.NoError(b, activation.RecordGenerated(b.Context(), dir, file))
		require.NoError(b, keyfile.Store(dir, file))
		r.activate(b, admin, int64(i+1), key.NodeID(), first)
	}
	server, err := bus.StartServer(bus.ServerConfig{})
	require.NoError(b, err)
	b.Cleanup(server.Stop)
	registry, log := prometheus.NewRegistry(), slog.New(r)
	connect := func(service string) *bus.Conn {
		c, err := bus.Connect(bus.Config{Service: service, Server: server}, bus.Deps{})
		require.NoError(b, err)
		b.Cleanup(c.Close)
		return c
	}
	conn := connect(contract.GossipService)
	g, err := gossip.New(gossip.Config{Standalone: true}, gossip.Deps{Bus: conn, Log: log, Network: r})
	require.NoError(b, err)
	harness.RunService(b, g)
	act, err := activation.New(activation.Config{Network: r.params, Seed: []byte("seed"), Identities: dir},
		activation.Deps{
			DB: storetest.Open(b, url, "activation"), Bus: connect(contract.ActivationService), Log: log, Now: time.Now,
		})
	require.NoError(b, err)
	harness.RunService(b, act)
	st, err := state.New(state.Config{Network: r.params}, state.Deps{
		DB: storetest.Open(b, url, "state"), Bus: connect(contract.StateService), Log: log,
	})
	require.NoError(b, err)
	harness.RunService(b, st)
	c, err := consensus.New(consensus.Config{Network: r.params, Live: true, Standalone: true}, consensus.Deps{
		DB: storetest.Open(b, url, "consensus"), Bus: connect(contract.ConsensusService), Log: log,
		Registry: registry, Now: time.Now,
	})
	require.NoError(b, err)
	harness.RunService(b, c)
	return registry
}

// activate stores an ATX for the epoch of the first layer.
func (r *rounds) activate(b *testing.B, admin *store.DB, seq int64, id wire.NodeID, first wire.LayerID) {
	epoch := r.params.Epoch(first)
	atx := wire.Sum(id[:])
	received := r.params.Genesis.Time.Add(time.Duration(r.params.FirstLayer(epoch-1)) * r.params.LayerDuration)
	_, err := admin.Exec(b.Context(),
		`INSERT INTO activation.atxs (seq, id, publish_epoch, node_id, coinbase, weight, base_height,
		tick_count, sequence, vrf_nonce, effective_units, received, validity, version)
		VALUES ($1, $2, $3, $4, $5, 100, 0, 10, 0, 3, 1, $6, 1, 1)`,
		seq, atx[:], int64(epoch-1), id[:], make([]byte, 24), received.UnixNano())
	require.NoError(b, err)
}

// Publish implements gossip's network.
func (r *rounds) Publish(topic contract.GossipTopic, body []byte) error {
	if topic != contract.TopicHare3 {
		return nil
	}
	now := time.Now()
	m, err := wire.DecodeHare(body, false)
	if err != nil {
		return err
	}
	round := r.params.Hare3.PreroundDelay
	if abs := m.Body.Absolute(); abs > 0 {
		round += time.Duration(abs-1) * r.params.Hare3.RoundDuration
	}
	due := r.params.Genesis.Time.Add(time.Duration(m.Body.Layer)*r.params.LayerDuration + round)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.out = append(r.out, now.Sub(due))
	return nil
}

// Enabled implements slog.Handler.
func (r *rounds) Enabled(context.Context, slog.Level) bool { return true }

// Handle implements slog.Handler.
func (r *rounds) Handle(_ context.Context, record slog.Record) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if record.Level >= slog.LevelWarn {
		r.warned[record.Message]++
	}
	if record.Message != "hare messages published" {
		return nil
	}
	record.Attrs(func(a slog.Attr) bool {
		switch a.Key {
		case "after":
			r.handled = append(r.handled, a.Value.Duration())
		case "messages":
			r.sent += a.Value.Int64()
		case "late":
			r.late += a.Value.Int64()
		}
		return true
	})
	return nil
}

// WithAttrs implements slog.Handler.
func (r *rounds) WithAttrs([]slog.Attr) slog.Handler { return r }

// WithGroup implements slog.Handler.
func (r *rounds) WithGroup(string) slog.Handler { return r }

// failures returns the layers in which hare failed.
func failures(b *testing.B, registry *prometheus.Registry) int {
	families, err := registry.Gather()
	require.NoError(b, err)
	for _, f := range families {
		for _, m := range f.GetMetric() {
			for _, l := range m.GetLabel() {
				if f.GetName() == "smeshery_consensus_hare_layers_total" && l.GetValue() == "failed" {
					return int(m.GetCounter().GetValue())
				}
			}
		}
	}
	return 0
}

func percentiles(b *testing.B, what string, took []time.Duration) {
	slices.Sort(took)
	for _, q := range []float64{0, 50, 99} {
		ms := math.NaN()
		if n := len(took); n > 0 {
			ms = float64(took[min(int(float64(n)*q/100), n-1)].Microseconds()) / 1000
		}
		b.ReportMetric(ms, fmt.Sprintf("%s-p%.0f-ms", what, q))
	}
}

func sleepUntil(at time.Time) { <-time.After(time.Until(at)) }

// cpuTime returns the CPU time of this process, without Postgres.
func cpuTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
