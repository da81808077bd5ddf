package bootstrap

import (
	"bufio"
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/wire"
)

// writeDocument writes a document of epoch 2 with random ids.
func writeDocument(out io.Writer, ids int) {
	head, _, _ := strings.Cut(document(2, "01020304"), `""`)
	w, random := bufio.NewWriterSize(out, 64<<10), rand.NewChaCha8([32]byte{})
	_, _ = w.WriteString(head)
	for i, id := 0, make([]byte, 32); i < ids; i++ {
		_, _ = random.Read(id)
		id[0] |= 1 // the world knows these
		_, _ = w.Write(append(hex.AppendEncode(append(w.AvailableBuffer(), '"'), id), '"', ','))
	}
	_, _ = w.WriteString(`"0a"]}}}`)
	_ = w.Flush()
}

func TestUpdater_Largest(t *testing.T) {
	needs.Suite(t)
	w := newWorld(t)
	w.serve["epoch-2-update-bs"] = func(out http.ResponseWriter, _ *http.Request) {
		writeDocument(out, wire.MaxActiveSet-1)
	}
	require.NoError(t, w.updater().Poll(t.Context()))
	set, err := w.db.BootstrapSet(t.Context(), 2)
	require.NoError(t, err)
	require.Equal(t, wire.MaxActiveSet, set.Size)
	require.Equal(t, []wire.ATXID{{31: 0x0a}}, w.fetched, "only unknown ATXs are fetched")
}

func TestUpdater_UsesBeaconOfDocumentWhoseSetFails(t *testing.T) {
	whole := document(2, "01020304", "0a", "0b")
	for _, text := range []string{
		whole[:len(whole)-10], document(2, "01020304", "0a", "0a"),
		fmt.Sprintf(`{"data":{"epoch":{"activeSet":["0a","0a"],"beacon":"01020304","number":2}},"version":%q}`,
			bootstrap.Version),
	} {
		w := newWorld(t)
		w.documents["epoch-2-update-bs"] = text
		require.Error(t, w.updater().Poll(t.Context()))
		require.Equal(t, map[wire.EpochID]wire.Beacon{2: {1, 2, 3, 4}}, w.beacons)
	}
}

func TestUpdater_FailedDocumentHidesNoOther(t *testing.T) {
	w := newWorld(t)
	w.clock.Set(w.params.Clock().Start(w.params.FirstLayer(3)))
	w.documents["epoch-2-update-bs"], w.documents["epoch-3-update-bs"] = "nonsense", "nonsense"
	w.documents["epoch-3-update-bc"] = document(3, "03030303", "0a")
	w.documents["epoch-4-update-bs"] = document(4, "04040404", "0b")
	require.ErrorIs(t, w.updater().Poll(t.Context()), bootstrap.ErrNotJSON)
	require.Equal(t, map[wire.EpochID]wire.Beacon{3: {3, 3, 3, 3}, 4: {4, 4, 4, 4}}, w.beacons)
	require.Equal(t, "epoch-3-update-bs", w.requests[0], "the current epoch is the first")
}

func TestUpdater_SlowDocumentHidesNoOther(t *testing.T) {
	w := newWorld(t)
	w.clock.Set(w.params.Clock().Start(w.params.FirstLayer(2)))
	w.serve["epoch-2-update-bs"] = func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }
	w.documents["epoch-3-update-bs"] = document(3, "03030303", "0b")
	u, set := w.updater(), make(chan wire.EpochID, 1)
	u.jobWait = time.Millisecond
	u.deps.SetBeacon = func(_ context.Context, epoch wire.EpochID, _ wire.Beacon) error { set <- epoch; return nil }
	ctx, cancel := context.WithCancel(t.Context())
	defer u.working.Join()
	defer cancel()
	require.NoError(t, u.Poll(ctx))
	require.EqualValues(t, 3, <-set)
}

func TestUpdater_PausesAfterLargeDocumentFails(t *testing.T) {
	w := newWorld(t)
	w.documents["epoch-2-update-bs"] = strings.Repeat(" ", stepBytes+1)
	u := w.updater()
	for range 8 {
		require.ErrorIs(t, u.Poll(t.Context()), bootstrap.ErrNotJSON)
		w.clock.Set(u.deps.Clock.Now().Add(u.interval()))
	}
	require.Equal(t, 4, strings.Count(strings.Join(w.requests, ""), "bs"), "in the polls 0, 1, 3 and 7")
}
