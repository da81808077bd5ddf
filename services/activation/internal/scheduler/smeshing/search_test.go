package smeshing

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Candidates are read in pages. The valid one is behind more than a page of higher ones with an invalid proof.
func TestCandidate_IsFoundBehindInvalidOnes(t *testing.T) {
	const invalid = candidatePageSize + 2
	n := testNetwork()
	n.Post.ValidDelay = math.MaxInt64
	w := newSite(t, n, 1, 300).start(t, newDB(t), nil, nil)
	w.drive(t, func() bool { return w.published(t) >= 1 })
	w.stop()
	var blob []byte
	require.NoError(t, w.db.QueryRow(t.Context(), "SELECT blob FROM atx_blobs WHERE seq = 1").Scan(&blob))
	m, err := atx.Decode(blob, n.ATXVersions)
	require.NoError(t, err)
	m.V1.NIPost.Post.Indices = []byte{1}
	_, err = w.db.Exec(t.Context(), `WITH blobs AS (
			INSERT INTO atx_blobs SELECT 100 + i, $2 FROM generate_series(1, $1) AS i
		)
		INSERT INTO atxs (seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count, sequence,
			vrf_nonce, effective_units, received, validity, version)
		SELECT 100 + i, sha256(int4send(i)), publish_epoch, sha256(int4send(i)), coinbase, 1, 0, tick_count + i, 0,
			0, effective_units, received, 0, 1
		FROM atxs, generate_series(1, $1) AS i WHERE seq = 1`, invalid, codec.MustEncode(m.V1))
	require.NoError(t, err)
	key := searchKey{maxEpoch: m.PublishEpoch()}

	found, err := w.bestCandidate(t.Context(), key, wire.NodeID{}, time.Time{})
	require.NoError(t, err)
	require.Equal(t, m.ID, found.ID)
	require.Equal(t, invalid, w.count(t, "atxs WHERE validity = 2"))

	_, err = w.db.Exec(t.Context(), "UPDATE atxs SET validity = 0 WHERE validity = 2")
	require.NoError(t, err)
	found, err = w.bestCandidate(t.Context(), key, wire.NodeID{}, w.clock.Now().Add(-time.Second))
	require.NoError(t, err)
	require.Equal(t, m.ID, found.ID, "without time, the best one that was verified before")
}
