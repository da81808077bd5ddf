package node

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	document "github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/bootstrap"
)

// The bootstrap server is tested here, because it reads the tables of three other services.

// bootstrapWorld has two replicas of the server. Layers are short only so that they poll often: the test sets the time.
type bootstrapWorld struct {
	t        *testing.T
	url      string
	params   network.Params
	layer    atomic.Uint32
	synced   atomic.Bool
	doubted  atomic.Bool
	replicas [2]bootstrapReplica
}

var bootstrapKey = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))

type bootstrapReplica struct {
	*bootstrap.Service
	registry *prometheus.Registry
	polls    atomic.Int64
}

func newBootstrapWorld(t *testing.T, rounds uint32, restored wire.LayerID, checkpoint string) *bootstrapWorld {
	w := &bootstrapWorld{t: t, url: storetest.URL(t, Schemas()...), params: network.Fastnet()}
	p := &w.params
	p.Genesis.Time, p.LayerDuration, p.LayersPerEpoch, p.Restored = time.Unix(1e9, 0), 50*time.Millisecond, 10, restored
	p.ActiveSet.Window, p.Beacon = p.LayerDuration, network.BeaconParams{RoundsNumber: rounds}
	w.synced.Store(true)
	server, err := bus.StartServer(bus.ServerConfig{})
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	connect := func(service string) *bus.Conn {
		c, err := bus.Connect(bus.Config{Service: service, Server: server}, bus.Deps{})
		require.NoError(t, err)
		t.Cleanup(c.Close)
		return c
	}
	_, err = bus.Serve(t.Context(), connect(contract.GossipService), contract.GossipStatus(),
		bus.Queue{Length: 8},
		func(context.Context, contract.None) (contract.GossipReply, error) {
			return contract.GossipReply{Synced: w.synced.Load(), ATXSynced: true, ClockDoubted: w.doubted.Load()}, nil
		})
	require.NoError(t, err)
	keyFile := filepath.Join(t.TempDir(), bootstrap.KeyName)
	require.NoError(t, os.WriteFile(keyFile, keyfile.FormatSeed(bootstrapKey), 0o600))
	for i := range w.replicas {
		r := &w.replicas[i]
		r.registry = prometheus.NewPedanticRegistry()
		r.Service, err = bootstrap.New(bootstrap.Config{
			Network: *p, ConnLimits: config.Defaults().Smeshery.Limits,
			BootstrapServer: settings.BootstrapServer{
				BootstrapListener: "127.0.0.1:0", CheckpointFile: checkpoint, BootstrapKeyFile: keyFile,
			},
			URL: document.WithKey("http://a.example", bootstrapKey.Public().(ed25519.PublicKey)),
		}, bootstrap.Deps{
			DB: storetest.Open(t, w.url, "bootstrap"), Bus: connect(contract.BootstrapService),
			Log: slog.New(slog.DiscardHandler), Registry: r.registry, Now: func() time.Time {
				r.polls.Add(1)
				return p.Clock().Start(wire.LayerID(w.layer.Load()))
			},
		})
		require.NoError(t, err)
		group, ctx := actor.NewGroup(t.Context())
		group.Go(func() error { return r.Run(ctx) })
		t.Cleanup(func() { require.NoError(t, group.Wait()) })
		require.Eventually(t, func() bool { return r.Ready() == nil }, time.Minute, time.Millisecond)
	}
	return w
}

// at sets the time, and waits until each replica has published, and has then read what the other one published.
func (w *bootstrapWorld) at(layer uint32) {
	w.layer.Store(layer)
	for i := range 2 * len(w.replicas) {
		polls := &w.replicas[i%2].polls
		done := polls.Load() + 2
		require.Eventually(w.t, func() bool { return polls.Load() >= done }, time.Minute, time.Millisecond)
	}
}

func (w *bootstrapWorld) exec(sql string, args ...any) {
	conn, err := store.Connect(w.t.Context(), w.url)
	require.NoError(w.t, err)
	defer conn.Close(w.t.Context())
	_, err = conn.Exec(w.t.Context(), sql, args...)
	require.NoError(w.t, err)
}

// atxs adds ATXs that were published in an epoch. The identity of an ATX equals its id.
func (w *bootstrapWorld) atxs(publish, from, to int) {
	w.exec(`INSERT INTO activation.atxs (seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count,
			sequence, vrf_nonce, effective_units, received, validity, version)
		SELECT i, sha256(int4send(i)), $1, sha256(int4send(i)), substr(sha256(''), 1, 24), 1, 0, 1, 0, 0, 1, 1, 0, 1
		FROM generate_series($2::int, $3::int) AS i`, publish, from, to)
}

func (w *bootstrapWorld) block(layer int) {
	w.exec(`INSERT INTO state.layers (layer, applied_block) VALUES ($1, substr(sha256(''), 1, 20))`, layer)
}

// body returns what both replicas return for a path.
func (w *bootstrapWorld) body(path string) string {
	var bodies [2]string
	for i := range w.replicas {
		reply, err := http.Get("http://" + w.replicas[i].Addr().String() + "/prefix/" + path)
		require.NoError(w.t, err)
		raw, err := io.ReadAll(reply.Body)
		require.NoError(w.t, err)
		require.NoError(w.t, reply.Body.Close())
		require.Equal(w.t, len(raw) == 0, reply.StatusCode == http.StatusNotFound, reply.Status)
		bodies[i] = string(raw)
	}
	require.Equal(w.t, bodies[0], bodies[1])
	return bodies[0]
}

// get returns a document; nil if there is none.
func (w *bootstrapWorld) get(name string) *document.Update {
	raw := w.body(name)
	if raw == "" {
		return nil
	}
	d, err := document.Read(strings.NewReader(raw), document.Version, func(*document.Document) {})
	require.NoError(w.t, err)
	name, _, _ = strings.Cut(name, "?")
	require.NoError(w.t, d.Verify(bootstrapKey.Public().(ed25519.PublicKey), name))
	return &document.Update{Epoch: d.Epoch, Beacon: d.Beacon, ActiveSet: slices.Concat(slices.Collect(d.Set)...)}
}

// overdue reports whether a document is overdue.
func (w *bootstrapWorld) overdue() bool {
	families, err := w.replicas[0].registry.Gather()
	require.NoError(w.t, err)
	for _, f := range families {
		if f.GetName() == "smeshery_bootstrap_overdue_seconds" {
			return f.Metric[0].Gauge.GetValue()+f.Metric[1].Gauge.GetValue() > 0
		}
	}
	return false
}

func TestBootstrap_OnlyTheFirstEpochOfAHealthyNetwork(t *testing.T) {
	t.Parallel()
	w := newBootstrapWorld(t, 4, 0, "")
	w.atxs(1, 1, 2500)
	w.exec(`INSERT INTO activation.malicious VALUES (1, sha256(int4send(7)), 1, '')`)
	w.at(17)
	require.Nil(t, w.get("epoch-2-update-bc"))
	require.Nil(t, w.get("epoch-2-update-as"))

	w.at(18)
	beacon, set := w.get("epoch-2-update-bc"), w.get("epoch-2-update-as")
	require.NotZero(t, beacon.Beacon)
	require.Equal(t, &document.Update{Epoch: 2, ActiveSet: set.ActiveSet}, set)
	require.Len(t, set.ActiveSet, 2499, "without the malicious identity")

	w.atxs(1, 2501, 2501)
	w.atxs(2, 2502, 2502)
	w.block(20)
	w.exec(`INSERT INTO consensus.beacons VALUES (3, 'own!')`)
	w.at(29)
	require.Equal(t, set, w.get("epoch-2-update-as"), "a document never changes")
	require.Nil(t, w.get("epoch-3-update-bc"))
	require.Equal(t, wire.Beacon([]byte("own!")), w.get("epoch-3-update-bc?missed").Beacon)
	require.Nil(t, w.get("epoch-5-update-bc?missed"))
	require.Nil(t, w.get("epoch-3-update-as"))
	require.False(t, w.overdue())
	require.Empty(t, w.body(bootstrap.CheckpointName))

	w.at(39)
	require.Equal(t, beacon, w.get("epoch-2-update-bc"), "nodes request the epoch before")
	w.at(40)
	require.Nil(t, w.get("epoch-2-update-bc"))
}

func TestBootstrap_FallbacksNeedASyncedNode(t *testing.T) {
	t.Parallel()
	w := newBootstrapWorld(t, 4, 0, "")
	w.atxs(7, 1, 3)
	w.block(69)
	w.synced.Store(false)
	w.at(79)
	require.Nil(t, w.get("epoch-8-update-bc"))
	require.Nil(t, w.get("epoch-8-update-as"))
	require.True(t, w.overdue())

	w.at(80)
	w.synced.Store(true)
	w.at(80)
	require.Len(t, w.get("epoch-8-update-as").ActiveSet, 3)
	require.Nil(t, w.get("epoch-8-update-bc"), "ballots may be on their way")
	w.at(81)
	require.NotZero(t, w.get("epoch-8-update-bc").Beacon)
	require.False(t, w.overdue())

	w.exec(`INSERT INTO consensus.ballots (layer, id, atx, first, blob)
		VALUES (90, substr(sha256(''), 1, 20), sha256(''), true, '')`)
	w.at(91)
	require.Nil(t, w.get("epoch-9-update-bc"), "the ballots of others have a beacon")
	require.Nil(t, w.get("epoch-9-update-as"), "it would be empty")
	require.True(t, w.overdue())
	w.at(92)
	require.NotZero(t, w.get("epoch-9-update-bc").Beacon, "too few ballots for a beacon")
}

func TestBootstrap_RestartedNetworkWithoutBeaconProtocol(t *testing.T) {
	t.Parallel()
	checkpoint := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(checkpoint, []byte("accounts"), 0o600))
	w := newBootstrapWorld(t, 0, 1000, checkpoint)
	w.synced.Store(false)
	w.at(989)
	require.Equal(t, "accounts", w.body(bootstrap.CheckpointName))
	require.Nil(t, w.get("epoch-99-update-bc"))
	require.False(t, w.overdue())
	w.at(999)
	require.NotZero(t, w.get("epoch-100-update-bc").Beacon)

	w.exec(`INSERT INTO consensus.beacons VALUES (101, 'used')`)
	w.at(1015)
	require.Equal(t, wire.Beacon([]byte("used")), w.get("epoch-101-update-bc").Beacon, "it was published before")
}

func TestBootstrap_ClockAhead(t *testing.T) {
	t.Parallel()
	w := newBootstrapWorld(t, 0, 0, "")
	w.at(19)
	w.synced.Store(false)
	w.doubted.Store(true)
	w.at(99)
	require.NotNil(t, w.get("epoch-2-update-bc"))
	require.Nil(t, w.get("epoch-10-update-bc"))

	w.doubted.Store(false) // as if the node had not noticed the wrong clock
	w.at(99)
	require.NotNil(t, w.get("epoch-10-update-bc"))
	w.at(19)
	require.Nil(t, w.get("epoch-10-update-bc"))
}

func TestBootstrap_ServersWithOneKeyAgreeOnTheBeacon(t *testing.T) {
	t.Parallel()
	var beacons [2]wire.Beacon
	for i := range beacons { // each has its own database
		w := newBootstrapWorld(t, 0, 0, "")
		w.synced.Store(false)
		w.at(85)
		beacons[i] = w.get("epoch-8-update-bc").Beacon
	}
	require.NotZero(t, beacons[0])
	require.Equal(t, beacons[0], beacons[1])
}

// verify stores a history in which every third layer is empty, and each other has a valid and an invalid block. It
// returns the aggregated hashes.
func (w *bootstrapWorld) verify(last wire.LayerID) map[wire.LayerID]wire.Hash32 {
	genesis := w.params.EffectiveGenesis()
	w.exec(`INSERT INTO state.blocks (id, seq, layer, height, blob)
		SELECT substr(sha256(int4send(i)), 1, 20), i, i / 2, 0, ''
		FROM generate_series(2 * $1::int + 2, 2 * $2::int + 1) AS i WHERE i / 2 % 3 > 0`, genesis, last)
	w.exec(`INSERT INTO consensus.block_validity SELECT id, layer, seq % 2 = 0 FROM state.blocks`)
	hashes := map[wire.LayerID]wire.Hash32{genesis: tortoise.OpinionHash(nil, false, nil)}
	for layer := genesis + 1; layer <= last; layer++ {
		var valid []wire.Vote
		if layer%3 > 0 {
			id := sha256.Sum256(binary.BigEndian.AppendUint32(nil, 2*uint32(layer)))
			valid = []wire.Vote{{ID: wire.BlockID(id[:])}}
		}
		hashes[layer] = tortoise.OpinionHash(new(hashes[layer-1]), false, valid)
	}
	var layers []int64
	var raw [][]byte
	for layer, hash := range hashes {
		layers, raw = append(layers, int64(layer)), append(raw, hash[:])
	}
	w.exec(`INSERT INTO consensus.layers (layer, aggregated_hash) SELECT * FROM unnest($1::bigint[], $2::bytea[])`,
		layers, raw)
	return hashes
}

func TestBootstrap_SignsALayerBeforeTheWindowAndServesItsHistory(t *testing.T) {
	t.Parallel()
	w := newBootstrapWorld(t, 0, 0, "")
	trustedAt := func(layer wire.LayerID) document.TrustedLayer {
		w.at(uint32(layer))
		raw := []byte(w.body(document.TrustedLayerName))
		trusted, err := document.ReadTrustedLayer(raw, bootstrapKey.Public().(ed25519.PublicKey), w.params.Epoch(layer))
		require.NoError(t, err)
		return trusted
	}
	require.Zero(t, trustedAt(30), "the history is shorter than the window")

	last := wire.LayerID(3*w.params.Tortoise.WindowSize) + 1501 // it has a block
	hashes := w.verify(last)
	trusted := trustedAt(last + 1)
	require.Equal(t, last-wire.LayerID(w.params.Tortoise.WindowSize)-1, trusted.Layer)
	require.Equal(t, hashes[trusted.Layer], trusted.Hash)
	require.Greater(t, document.HistoryAfter(trusted.Layer, 0), w.params.EffectiveGenesis(), "there are several pages")
	for end := trusted.Layer; end > w.params.EffectiveGenesis(); {
		var page tortoise.History
		require.NoError(t, codec.Decode([]byte(w.body(document.HistoryName(end))), &page))
		require.True(t, page.LeadsTo(hashes[end]))
		end = page.After
	}
	require.Empty(t, w.body(document.HistoryName(last+1)))
}
