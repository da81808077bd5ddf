package intake

import (
	"fmt"
	"os"
	"runtime"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// BenchmarkHandle validates and stores epochs of ATXs on a Postgres with durable settings; PoST
// proofs are not verified. One batch is processed at a time on one processor, so that a second has
// at most one core's work of the service and of Postgres.
func BenchmarkHandle(b *testing.B) {
	for _, size := range []int{256, 1024} {
		b.Run("batch="+strconv.Itoa(size), func(b *testing.B) { benchmarkHandle(b, size) })
	}
}

func benchmarkHandle(b *testing.B, size int) {
	dir := b.TempDir()
	server := storetest.Server(b, dir, nil)
	url := server.URL(server.Database())
	require.NoError(b, store.Migrate(b.Context(), url, schema))
	database := storetest.Open(b, url, "activation")
	c := newChain(8192)
	in := c.intake(b, database, anything{})
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	atxs := 0
	var local, postgres, wall time.Duration
	for b.Loop() {
		b.StopTimer()
		p, items := c.next(b)
		require.NoError(b, db.StorePoets(b.Context(), database, []db.PoetProof{p}))
		startLocal, startPostgres, start := cpu(b), postgresCPU(b, database), time.Now()
		b.StartTimer()
		for from := 0; from < len(items); from += size {
			out, err := in.Handle(b.Context(), items[from:min(from+size, len(items))], c.epoch)
			require.NoError(b, err)
			require.NoError(b, out[0].Err)
		}
		b.StopTimer()
		wall += time.Since(start)
		local, postgres = local+cpu(b)-startLocal, postgres+postgresCPU(b, database)-startPostgres
		atxs += len(items)
		b.StartTimer()
	}
	b.StopTimer()
	var stored int
	require.NoError(b, database.QueryRow(b.Context(), "SELECT count(*) FROM atxs").Scan(&stored))
	require.Equal(b, atxs, stored)
	b.ReportMetric(float64(atxs)/wall.Seconds(), "atx/s")
	b.ReportMetric(float64(local.Microseconds())/float64(atxs), "own-us/atx")
	b.ReportMetric(float64(postgres.Microseconds())/float64(atxs), "pg-us/atx")
	b.ReportMetric(0, "ns/op")
}

func cpu(b *testing.B) time.Duration {
	var u syscall.Rusage
	require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// postgresCPU is the CPU time that the connections of the pool used.
func postgresCPU(b *testing.B, database *store.DB) time.Duration {
	return backendsCPU(b, texts[int32](b, database,
		"SELECT pid FROM pg_stat_activity WHERE datname = current_database()"))
}

// backendsCPU is the CPU time that processes of Postgres used. Unlike stat, schedstat has it in nanoseconds.
func backendsCPU(b *testing.B, pids []int32) (sum time.Duration) {
	for _, pid := range pids {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/schedstat", pid))
		require.NoError(b, err)
		var running time.Duration
		_, err = fmt.Sscan(string(stat), &running)
		require.NoError(b, err)
		sum += running
	}
	return sum
}
