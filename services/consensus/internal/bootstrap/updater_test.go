package bootstrap

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// world is a bootstrap server and what an updater does with its documents.
type world struct {
	documents map[string]string
	// serve has the handlers of documents that are not in memory.
	serve    map[string]http.HandlerFunc
	requests []string
	server   *httptest.Server
	db       db.Tables
	clock    *clocktest.Manual
	params   network.Params
	beacons  map[wire.EpochID]wire.Beacon
	fetched  []wire.ATXID
	fetchErr error
}

func newWorld(t *testing.T) *world {
	w := &world{
		documents: make(map[string]string), beacons: make(map[wire.EpochID]wire.Beacon),
		serve:  make(map[string]http.HandlerFunc),
		params: network.Fastnet(), db: db.Postgres(storetest.DB(t, db.Schema()), nil, nil),
	}
	w.clock = clocktest.At(w.params.Clock().Start(w.params.FirstLayer(1)))
	w.server = httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		name := strings.TrimPrefix(r.URL.Path, "/")
		if w.serve[name] != nil {
			w.serve[name](out, r)
			return
		}
		w.requests = append(w.requests, name)
		if d, ok := w.documents[name]; ok {
			_, _ = io.WriteString(out, d)
		} else {
			out.WriteHeader(http.StatusNotFound)
		}
	}))
	t.Cleanup(w.server.Close)
	return w
}

func (w *world) updater() *Updater {
	u := New(Servers{urls: []string{w.server.URL}, client: w.server.Client()}, "", w.params, Deps{
		DB: w.db, Doubted: func() bool { return false },
		Beacon: func(wire.EpochID) (wire.Beacon, bool) { return wire.Beacon{}, false },
		SetBeacon: func(_ context.Context, epoch wire.EpochID, b wire.Beacon) error {
			w.beacons[epoch] = b
			return nil
		},
		Unknown: func(_ wire.EpochID, ids []wire.ATXID) ([]wire.ATXID, error) {
			return slices.DeleteFunc(slices.Clone(ids), func(id wire.ATXID) bool { return id[0] != 0 }), nil
		},
		Fetch:    func(_ context.Context, ids []wire.ATXID) (bool, error) { w.fetched = ids; return true, w.fetchErr },
		Received: func(time.Duration) {}, FailedPolls: metric.Gauge(nil, "failed_polls", "For the test."),
		Clock: w.clock.Clock(), Log: slog.New(slog.DiscardHandler),
	})
	u.jobWait = time.Hour
	return u
}

func document(epoch int, beacon string, set ...string) string {
	return fmt.Sprintf(`{"version":%q,"data":{"epoch":{"number":%d,"beacon":%q,"activeSet":["%s"]}}}`,
		bootstrap.Version, epoch, beacon, strings.Join(set, `","`))
}

func TestUpdater_AppliesDocuments(t *testing.T) {
	w := newWorld(t)
	u := w.updater()
	require.NoError(t, u.Poll(t.Context()))
	require.Equal(t, []string{"epoch-2-update-bs", "epoch-2-update-bc", "epoch-2-update-as"}, w.requests)
	require.Empty(t, w.beacons)

	w.documents["epoch-2-update-bs"] = document(2, "01020304", "ff", "0a")
	w.fetchErr = errors.New("no peers")
	require.NoError(t, u.Poll(t.Context()))
	require.Equal(t, map[wire.EpochID]wire.Beacon{2: {1, 2, 3, 4}}, w.beacons)
	set := []wire.ATXID{{31: 0x0a}, {31: 0xff}}
	require.Equal(t, set, w.fetched)
	stored, err := w.db.BootstrapSet(t.Context(), 2)
	require.NoError(t, err)
	require.Equal(t, &db.ActiveSet{ID: wire.HashATXList(set), Epoch: 2, Size: 2}, stored)

	w.requests, w.fetched, w.fetchErr = nil, nil, nil
	require.NoError(t, u.Poll(t.Context()))
	require.Empty(t, w.requests, "the epoch's document is known")
	require.Equal(t, set, w.fetched, "ATXs are fetched until all are stored")
	w.fetched = nil
	require.NoError(t, u.Poll(t.Context()))
	require.Empty(t, w.fetched)
}

func TestUpdater_ForgetsOldEpochs(t *testing.T) {
	w := newWorld(t)
	u := w.updater()
	entries := make(map[int]int)
	for epoch := 2; epoch <= 10; epoch++ {
		w.documents[fmt.Sprintf("epoch-%d-update-bs", epoch)] = document(epoch, "01020304", "ff")
		w.clock.Advance(w.params.LayerDuration * time.Duration(w.params.LayersPerEpoch))
		require.NoError(t, u.Poll(t.Context()))
		entries[epoch] = len(u.results) + len(u.applied) + len(u.beacons)
	}
	require.Len(t, w.beacons, 9)
	require.Equal(t, entries[5], entries[10])
}

func TestUpdater_RetriesOnlyWhatItLacks(t *testing.T) {
	w := newWorld(t)
	w.documents["epoch-2-update-bs"] = document(2, "01020304", "0a", "0b", "0c")
	u, lacking := w.updater(), []wire.ATXID{{31: 0x0b}}
	var looked []int
	u.deps.Unknown = func(_ wire.EpochID, ids []wire.ATXID) ([]wire.ATXID, error) {
		looked = append(looked, len(ids))
		return lacking, nil
	}
	u.deps.Fetch = func(context.Context, []wire.ATXID) (bool, error) { return len(looked) == 3, nil }
	for range 4 {
		require.NoError(t, u.Poll(t.Context()))
	}
	require.Equal(t, []int{3, 1, 1}, looked)
	require.Empty(t, u.lacking)
}

// After a restart, stored documents are used although the server is unavailable.
func TestUpdater_Restarts(t *testing.T) {
	w := newWorld(t)
	w.documents["epoch-2-update-bc"] = document(2, "05060708")
	w.documents["epoch-2-update-bc"] = strings.Replace(w.documents["epoch-2-update-bc"], `[""]`, "null", 1)
	require.NoError(t, w.updater().Poll(t.Context()))
	clear(w.beacons)
	w.server.Close()
	require.Error(t, w.updater().Poll(t.Context()))
	require.Equal(t, []wire.EpochID{2}, slices.Collect(maps.Keys(w.beacons)))
	set, err := w.db.BootstrapSet(t.Context(), 2)
	require.NoError(t, err)
	require.Nil(t, set)
}

func TestUpdater_DeletesOldEpochs(t *testing.T) {
	w := newWorld(t)
	w.documents["epoch-2-update-bs"] = document(2, "01020304", "0a")
	u := w.updater()
	require.NoError(t, u.Poll(t.Context()))
	w.clock.Set(w.params.Clock().Start(w.params.FirstLayer(4)))
	require.NoError(t, u.Poll(t.Context()))
	left, err := w.db.Documents(t.Context(), 0)
	require.NoError(t, err)
	require.Empty(t, left)
}

func TestUpdater_RejectsInvalidDocuments(t *testing.T) {
	w := newWorld(t)
	for text, expected := range map[string]error{
		"nonsense":        bootstrap.ErrNotJSON,
		`{"version":"1"}`: bootstrap.ErrSchema, document(2, "xxxxxxxx", "0a"): bootstrap.ErrInvalidBeacon,
	} {
		w.documents["epoch-2-update-bs"] = text
		err := w.updater().Poll(t.Context())
		require.ErrorIs(t, err, expected)
		require.ErrorContains(t, err, w.server.URL+"/epoch-2-update-bs")
	}
	require.Empty(t, w.beacons)
}

func TestUpdater_UsesNothingThatThePinnedKeyHasNotSigned(t *testing.T) {
	w, key := newWorld(t), ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	u := w.updater()
	u.servers.key = key.Public().(ed25519.PublicKey)
	publish := func(key ed25519.PrivateKey) {
		var text strings.Builder
		d := bootstrap.Writer{Epoch: 2, Kind: bootstrap.BeaconOnly, Beacon: wire.Beacon{1}, Key: key}
		require.NoError(t, d.Write(&text, func(func(wire.ATXID, error) bool) {}))
		w.documents["epoch-2-update-bc"] = text.String()
	}
	for _, other := range []ed25519.PrivateKey{nil, ed25519.NewKeyFromSeed(key[32:])} {
		publish(other)
		require.ErrorIs(t, u.Poll(t.Context()), bootstrap.ErrSignature)
		require.Empty(t, w.beacons)
	}
	publish(key)
	require.NoError(t, u.Poll(t.Context()))
	require.Equal(t, wire.Beacon{1}, w.beacons[2])
}

// A proxy reports a dead server, then it hangs, and then the server is back.
func TestUpdater_CountsFailedPollsUntilOneSucceeds(t *testing.T) {
	w, statuses := newWorld(t), make(chan int, 1)
	w.serve["epoch-2-update-bs"] = func(out http.ResponseWriter, _ *http.Request) { out.WriteHeader(<-statuses) }
	u := w.updater()
	var counts []float64
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	u.deps.Clock.Timer = func(time.Duration) (<-chan time.Time, func()) { // between two polls
		counts = append(counts, testutil.ToFloat64(u.deps.FailedPolls))
		switch len(counts) {
		case 1:
			u.jobWait = 0
		case 3:
			u.jobWait = time.Hour
			statuses <- http.StatusNotFound
			job := u.jobs[jobOf(w.server.URL, 2)]
			require.Eventually(t, func() bool { return len(job) > 0 }, time.Minute, time.Millisecond)
		case 4:
			cancel()
		}
		w.clock.Set(w.clock.Now().Add(u.interval()))
		return nil, func() {}
	}
	statuses <- http.StatusBadGateway
	u.Run(ctx)
	require.Equal(t, []float64{1, 2, 3, 0}, counts)
}

func TestUpdater_TakesTheServersResultOnlyWithoutItsOwn(t *testing.T) {
	w := newWorld(t)
	w.serve["epoch-2-update-bc"] = func(out http.ResponseWriter, r *http.Request) {
		if r.URL.RawQuery == bootstrap.QueryMissed {
			_, _ = io.WriteString(out, strings.Replace(document(2, "05060708"), `[""]`, "null", 1))
		}
	}
	u := w.updater()
	u.deps.Beacon = func(wire.EpochID) (wire.Beacon, bool) { return wire.Beacon{1}, true }
	require.NoError(t, u.Poll(t.Context()))
	require.Empty(t, w.beacons)
	require.NoError(t, w.updater().Poll(t.Context()))
	require.Equal(t, wire.Beacon{5, 6, 7, 8}, w.beacons[2])
}
