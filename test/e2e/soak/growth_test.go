package soak

import (
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
)

const (
	goroutines = "go_goroutines"
	openFiles  = "process_open_fds"

	profileInterval = 10 // epochs
)

// allowedGrowth is by how much a metric may grow in an epoch, from the third quarter of the soak to the fourth.
var allowedGrowth = map[string]float64{otherHeap: 15_000, goroutines: 0.5, openFiles: 0.5}

// sample has the values of metrics in one epoch.
type sample map[string]float64

func (s *soak) sample(epoch int) sample {
	// Each request collects the garbage. Only the second collection frees the megabytes that are in a sync.Pool.
	address := s.node.Metrics + "/debug/pprof/heap?gc=1"
	s.get(address)
	profile := s.get(address)
	values := liveHeap(s.t, profile)
	for _, metric := range []string{goroutines, openFiles} {
		values[metric] = s.node.Metric(metric)
	}
	if epoch == 1 || epoch%profileInterval == 0 {
		file := filepath.Join(s.t.ArtifactDir(), fmt.Sprintf("heap-%03d.pprof", epoch))
		require.NoError(s.t, os.WriteFile(file, profile, 0o600))
		s.t.Logf("epoch %3d: %.1f MB in caches, %.1f MB of other heap",
			epoch, values[caches]/1e6, values[otherHeap]/1e6)
		s.t.Logf("epoch %3d: %.0f goroutines, %.0f files; %d ATXs, %d blocks, %d transactions",
			epoch, values[goroutines], values[openFiles],
			s.count("activation.atxs"), s.count("state.blocks"), s.count("state.results"))
	}
	return values
}

// checkGrowth compares the lowest values of the quarters, because work in progress only adds to a sample.
func checkGrowth(t *testing.T, samples []sample) {
	for metric, allowed := range allowedGrowth {
		lowest := slices.Repeat([]float64{math.Inf(1)}, 4)
		for i, values := range samples {
			quarter := i * 4 / len(samples)
			lowest[quarter] = min(lowest[quarter], values[metric])
		}
		t.Logf("lowest %s in each quarter: %.0f", metric, lowest)
		growth := (lowest[3] - lowest[2]) / float64(len(samples)/4)
		assert.LessOrEqual(t, growth, allowed, "%s keeps growing", metric)
	}
}

// tableSize includes the indexes.
type tableSize struct{ rows, bytes int }

func (s *soak) tables() map[string]tableSize {
	bytesByTable, err := store.Map[string, int](s.t.Context(), s.db,
		"SELECT schemaname || '.' || relname, pg_total_relation_size(relid) FROM pg_stat_user_tables")
	require.NoError(s.t, err)
	sizes := make(map[string]tableSize)
	for table, bytes := range bytesByTable {
		sizes[table] = tableSize{s.count(table), bytes}
	}
	return sizes
}

func reportTables(t *testing.T, before, after map[string]tableSize, epochsBetween int) {
	perEpoch := func(growth int) float64 { return float64(growth) / float64(epochsBetween) }
	t.Logf("the tables at the end, and their growth in the last %d epochs:", epochsBetween)
	t.Logf("%-32s %8s %8s %12s %12s", "table", "rows", "kB", "rows/epoch", "bytes/epoch")
	for _, table := range slices.Sorted(maps.Keys(after)) {
		old, size := before[table], after[table]
		t.Logf("%-32s %8d %8d %12.1f %12.0f", table, size.rows, size.bytes/1000,
			perEpoch(size.rows-old.rows), perEpoch(size.bytes-old.bytes))
	}
}
