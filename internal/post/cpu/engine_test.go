package cpu

import (
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/post"
)

// TestEngine_MatchesLabeler compares any number of workers with a single labeler.
func TestEngine_MatchesLabeler(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var limit [32]byte
		limit[0] = rapid.Byte().Draw(t, "difficulty")
		job := post.LabelJob{
			N: 1 << rapid.IntRange(1, 6).Draw(t, "log N"), Start: rapid.Uint64().Draw(t, "start"), Difficulty: &limit,
		}
		count := rapid.IntRange(0, 300).Draw(t, "count")
		got := make([]byte, count*post.LabelSize)
		search, err := New(rapid.IntRange(1, 5).Draw(t, "workers")).Labels(job, got)
		require.NoError(t, err)

		labeler, err := post.NewLabeler(post.Scrypt{N: job.N, R: 1, P: 1})
		require.NoError(t, err)
		want := make([]byte, len(got))
		wantSearch := post.NonceSearch{Limit: limit}
		labeler.Range(job.Commitment, job.Start, want, &wantSearch)
		require.Equal(t, want, got)
		require.Equal(t, wantSearch, search)
	})
}

func TestEngine_RejectsInvalidCost(t *testing.T) {
	_, err := New(1).Labels(post.LabelJob{N: 3}, make([]byte, 16))
	require.ErrorIs(t, err, post.ErrScryptParams)
}

// steady returns a function that times a job of an engine that has chosen its lanes.
func steady(b *testing.B, workers int, n uint64, labels int) func() time.Duration {
	e, out := New(workers), make([]byte, labels*post.LabelSize)
	run := func() time.Duration {
		started := time.Now()
		_, err := e.Labels(post.LabelJob{N: n, Difficulty: new([32]byte)}, out)
		require.NoError(b, err)
		return time.Since(started)
	}
	for range 2 * trialJobs {
		run()
	}
	return run
}

func benchmarkInit(b *testing.B, n uint64, labels int) {
	run := steady(b, runtime.GOMAXPROCS(0), n, labels)
	b.SetBytes(int64(labels * post.LabelSize))
	b.ReportAllocs()
	for b.Loop() {
		run()
	}
	b.ReportMetric(float64(labels*b.N)/b.Elapsed().Seconds(), "labels/s")
}

// With N=128 the scratch memory fits a core's own cache: that speedup is the limit of the machine.
func BenchmarkInitScaling(b *testing.B) {
	b.Run("N=8192", func(b *testing.B) { benchmarkScaling(b, 8192, 1024) })
	b.Run("N=128", func(b *testing.B) { benchmarkScaling(b, 128, 16384) })
}

// benchmarkScaling lets one core and all cores take turns, so that a disturbance slows both.
func benchmarkScaling(b *testing.B, n uint64, labels int) {
	cores := runtime.GOMAXPROCS(0)
	runOne, runAll := steady(b, 1, n, labels), steady(b, cores, n, cores*labels)
	var one, all time.Duration
	for b.Loop() {
		one += runOne()
		all += runAll()
	}
	b.ReportMetric(float64(labels*b.N)/one.Seconds(), "labels/s/core")
	b.ReportMetric(float64(cores)*one.Seconds()/all.Seconds(), "speedup")
}

func BenchmarkInitMainnet(b *testing.B) { benchmarkInit(b, 8192, 1024) }
func BenchmarkInitFastnet(b *testing.B) { benchmarkInit(b, 2, 4096) }
