package bench

import (
	"context"
	"log/slog"
	"runtime"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/snapshot"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/bench/history"
)

// smallest returns a size with the shortest epochs. No layer begins during a test.
func smallest(epochs int) Size {
	return Size{ATXs: 2000, Epochs: epochs, Identities: 2, LayersPerEpoch: history.MinLayers, LayerDuration: time.Hour}
}

// cost is what a start has used.
type cost struct{ rows, bytes, heap int64 }

// A node that read all epochs would have four times the counts, and twice the memory.
func TestStart_CostsTheSameForFourTimesTheHistory(t *testing.T) {
	needs.Suite(t)
	short, long := startCost(t, smallest(4)), startCost(t, smallest(16))
	t.Logf("4 epochs: %+v; 16 epochs: %+v", short, long)
	require.Greater(t, short.rows, int64(smallest(4).ATXs), "the statistics have the start")
	require.Less(t, long.rows, short.rows*5/4)
	require.Less(t, long.bytes, short.bytes*3/2) // indexes are deeper
	require.Less(t, long.heap, short.heap+3<<20)
}

func startCost(t *testing.T, size Size) (c cost) {
	r := &run{Options: Options{Dir: t.TempDir(), Size: size, Progress: func(string, ...any) {}}}
	require.NoError(t, r.open(t.Context(), func() error { return nil }))
	defer func() { require.NoError(t, r.history.Close()) }()
	url := storetest.URL(t, node.Schemas()...)
	_, err := snapshot.Load(t.Context(), url, r.history, nil)
	require.NoError(t, err)
	require.NoError(t, r.storeKeys(t.Context()))
	conn, err := store.Connect(t.Context(), url)
	require.NoError(t, err)
	defer conn.Close(t.Context())
	// Tables are so small here that reading all of one is often the best plan.
	_, err = conn.Exec(t.Context(), "ALTER DATABASE "+conn.Config().Database+" SET enable_seqscan = off")
	require.NoError(t, err)

	before := readCost(t, conn)
	c.heap = startNode(t, r, storetest.Services(t, url))
	after := readCost(t, conn)
	c.rows, c.bytes = after.rows-before.rows, after.bytes-before.bytes
	return c
}

// readCost returns the statistics when all other sessions have reported theirs, which they do when they end.
func readCost(t *testing.T, conn *pgx.Conn) (c cost) {
	require.NoError(t, poll(t.Context(), func() (alone bool, err error) {
		err = conn.QueryRow(t.Context(),
			"SELECT count(*) = 1 FROM pg_stat_activity WHERE datname = current_database()").Scan(&alone)
		return alone, err
	}))
	require.NoError(t, conn.QueryRow(t.Context(), `SELECT
		(SELECT sum(seq_tup_read) FROM pg_stat_user_tables) + (SELECT sum(idx_tup_read) FROM pg_stat_user_indexes),
		8192 * sum(heap_blks_read + heap_blks_hit + coalesce(idx_blks_read + idx_blks_hit, 0)
			+ coalesce(toast_blks_read + toast_blks_hit, 0))
		FROM pg_statio_user_tables`).Scan(&c.rows, &c.bytes))
	return c
}

func heap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // for the pools
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

// startNode runs a node until consensus leads, and returns its memory.
func startNode(t *testing.T, r *run, database string) int64 {
	all := r.plan.network(r.plan.Size.LayerDuration).add(local())
	cfg, err := all.add(settings{"main.data-folder": r.in(nodeDir), "smeshery.database": database}).resolve()
	require.NoError(t, err)
	nc, err := node.Configure(cfg, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	nc.Targets = []string{
		contract.GossipService, contract.ActivationService, contract.StateService, contract.ConsensusService,
	}
	before := heap()
	n, err := node.Start(t.Context(), nc)
	require.NoError(t, err)
	defer n.Stop(context.WithoutCancel(t.Context()))
	var verified float64
	require.NoError(t, poll(t.Context(), func() (bool, error) {
		gatherers, err := n.Gather()
		if err != nil {
			return false, err
		}
		families, err := gatherers.Gather()
		for _, f := range families {
			if f.GetName() == "smeshery_consensus_verified_layer" { // only a leader has it
				verified = f.GetMetric()[0].GetGauge().GetValue()
			}
		}
		return verified > 0, err
	}))
	require.GreaterOrEqual(t, verified, float64(r.history.Last()-1))
	return heap() - before
}
