package consensus_test

import (
	"math/rand/v2"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

const mainnetBallots = 1340 // in a layer

// copyLayers stores first ballots of mainnet's size in layers from 100,000 on.
func copyLayers(t testing.TB, pool *store.DB, layers int) {
	noise := rand.NewChaCha8([32]byte{})
	for layer := range wire.LayerID(layers) {
		rows := make([]consensus.Ballot, mainnetBallots)
		for i := range rows {
			b := wire.Ballot{EligibilityProofs: make([]wire.VotingEligibility, 1)}
			b.Layer, b.EpochData = 100_000+layer, &wire.EpochData{EligibilityCount: 1}
			b.Votes.Support = []wire.Vote{{LayerID: b.Layer - 2, Height: 300_000}}
			b.Votes.Abstain = []wire.LayerID{b.Layer - 1}
			for _, field := range [][]byte{b.AtxID[:], b.SmesherID[:], b.Signature[:], b.EligibilityProofs[0].Sig[:]} {
				_, _ = noise.Read(field)
			}
			var err error
			rows[i], err = consensus.DecodeBallot(codec.MustEncode(&b))
			require.NoError(t, err)
		}
		require.InDelta(t, 365, len(rows[0].Blob), 10)
		require.NoError(t, store.InTx(t.Context(), pool, func(tx pgx.Tx) error {
			return consensus.CopyBallotsTx(t.Context(), tx, rows)
		}))
	}
}

func TestCopyBallotsTx_SizeOnDisk(t *testing.T) {
	const layers = 15
	pool := storetest.DB(t, consensus.Schema())
	copyLayers(t, pool, layers)
	var size int
	require.NoError(t, pool.QueryRow(t.Context(),
		"SELECT pg_total_relation_size('ballots') + pg_total_relation_size('digests')").Scan(&size))
	t.Log(size/(layers*mainnetBallots), "bytes for a ballot")
	require.LessOrEqual(t, size, 660*layers*mainnetBallots, "about 650 bytes for a ballot")
}

// After a bulk load, the first start counts the ballots as if they had been validated here.
func TestCopyBallotsTx_CountsAtTheStart(t *testing.T) {
	needs.Time(t)
	const reached = 40
	w, r := follow(t, reached)
	w.stopService()
	blobs, err := store.Query[[]byte](t.Context(), w.rows,
		"SELECT blob FROM consensus.ballots ORDER BY layer, id").All()
	require.NoError(t, err)
	rows := make([]consensus.Ballot, len(blobs))
	for i, blob := range blobs {
		rows[i], err = consensus.DecodeBallot(blob)
		require.NoError(t, err)
	}
	w.exec("TRUNCATE consensus.ballots, consensus.digests")
	require.NoError(t, store.InTx(t.Context(), w.rows, func(tx pgx.Tx) error {
		return consensus.CopyBallotsTx(t.Context(), tx, rows)
	}))
	w.start()
	defer w.stopService()
	r.feedBetween(w, reached, r.layers[len(r.layers)-1].Layer)
	require.Empty(t, w.reverted)
	r.compare(w)
}

// BenchmarkDigests reads 64 layers as a start does, which reads 4,032 to 8,064.
func BenchmarkDigests(b *testing.B) {
	const layers = 64
	pool := storetest.DB(b, consensus.Schema())
	copyLayers(b, pool, layers)
	for b.Loop() {
		digests := db.NewDigestReader(db.Postgres(pool, nil, nil))
		for layer := range wire.LayerID(layers) {
			ballots, err := digests.Layer(b.Context(), 100_000+layer)
			require.NoError(b, err)
			require.Len(b, ballots, mainnetBallots)
		}
	}
}
