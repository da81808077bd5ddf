package testnet

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/wire"
)

// The document is available when the ATXs for its epoch are published, and never changes.
func TestDocuments_AboutTheFirstBallots(t *testing.T) {
	stored := []wire.ATXID{{1}, {2}}
	d := &documents{dir: t.TempDir(), params: network.Fastnet(), last: 2,
		activations: func(_ context.Context, publish wire.EpochID) ([]wire.ATXID, error) {
			require.Equal(t, wire.EpochID(1), publish)
			return stored, nil
		}}
	get := func(path string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		d.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, http.NoBody))
		return w
	}
	since := time.Duration(d.params.FirstLayer(2)) * d.params.LayerDuration
	d.params.Genesis.Time = time.Now().Add(2*d.params.LayerDuration - since)
	require.Equal(t, http.StatusNotFound, get("/epoch-2-update-bs").Code)

	d.params.Genesis.Time = time.Now().Add(d.params.LayerDuration/2 - since)
	for range 2 {
		u, err := bootstrap.Parse(get("/epoch-2-update-bs").Body.Bytes(), bootstrap.Version)
		require.NoError(t, err)
		require.Equal(t, wire.EpochID(2), u.Epoch)
		require.NotZero(t, u.Beacon)
		require.Equal(t, []wire.ATXID{{1}, {2}}, u.ActiveSet)
		stored = append(stored, wire.ATXID{3})
	}
	require.Equal(t, http.StatusNotFound, get("/epoch-3-update-bs").Code)
	require.Equal(t, http.StatusNotFound, get("/epoch-2-update-bc").Code)
}

// A network that made no blocks for an epoch gets the active set of the next one.
func TestDocuments_AfterAnEpochWithoutBlocks(t *testing.T) {
	d := &documents{dir: t.TempDir(), params: network.Fastnet(), last: 2}
	d.activations = func(context.Context, wire.EpochID) ([]wire.ATXID, error) { return []wire.ATXID{{1}}, nil }
	d.params.Genesis.Time = time.Now().
		Add(d.params.LayerDuration/2 - time.Duration(d.params.FirstLayer(9))*d.params.LayerDuration)
	get := func(path string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		d.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, http.NoBody))
		return w
	}
	d.applied = func(context.Context) wire.LayerID { return d.params.FirstLayer(8) }
	require.Equal(t, http.StatusNotFound, get("/epoch-9-update-as").Code)
	d.applied = nil // the nodes are not asked again
	require.Equal(t, http.StatusNotFound, get("/epoch-9-update-as").Code)
	d.reached = 0
	d.applied = func(context.Context) wire.LayerID { return d.params.FirstLayer(8) - 1 }
	u, err := bootstrap.Parse(get("/epoch-9-update-as").Body.Bytes(), bootstrap.Version)
	require.NoError(t, err)
	require.Equal(t, &bootstrap.Update{Epoch: 9, ActiveSet: []wire.ATXID{{1}}}, u)
	require.Equal(t, http.StatusNotFound, get("/epoch-10-update-as").Code)
}
