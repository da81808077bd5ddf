package verifying

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/post"
)

// params has mainnet's costs. K1 makes almost every label good, and almost every pow is valid.
func params(n uint64) post.Params {
	return post.Params{
		MinNumUnits: 1, MaxNumUnits: 1, LabelsPerUnit: 1 << 20, K1: 1<<20 - 1, K2: 37,
		PowDifficulty: [32]byte{0xff, 0xff, 0xff, 0xff}, Scrypt: post.Scrypt{N: n, R: 1, P: 1},
	}
}

func proofs(count int, k3 uint32) []post.Task {
	tasks := make([]post.Task, count)
	for i := range tasks {
		indices := make([]uint64, 37)
		for k := range indices {
			indices[k] = uint64(37*i + k)
		}
		tasks[i] = post.Task{
			Proof:     post.Finish(0, indices, uint64(i), 1<<20),
			Statement: post.Statement{NumUnits: 1}, Select: post.Subset(k3, []byte("seed")),
		}
	}
	return tasks
}

// slowPow takes a second of virtual time.
type slowPow struct{}

func (slowPow) Hash([]byte) ([32]byte, error) {
	time.Sleep(time.Second)
	return [32]byte{}, nil
}

func slowPool(t *testing.T, cfg Config) *Pool {
	v, err := post.NewVerifier(params(2), slowPow{}, cfg.Workers)
	require.NoError(t, err)
	return New(v, cfg)
}

func TestPool_ReturnsResultsInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tasks := proofs(queueLength+100, 1)
		for i := range tasks {
			tasks[i].Statement.NumUnits = uint32(i % 3)
		}
		p := slowPool(t, Config{Workers: 3})
		for i, err := range p.Verify(t.Context(), Sync, tasks) {
			require.Equal(t, p.verifier.Verify(&tasks[i]), err)
			require.Equal(t, i%3 == 1, err == nil)
		}
	})
}

func TestPool_UrgentProofsOvertake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := slowPool(t, Config{Workers: 1})
		finished := make(chan Priority)
		for _, priority := range []Priority{Sync, Gossip, Local} {
			go func() {
				p.Verify(t.Context(), priority, proofs(3*MaxBatch, 1))
				finished <- priority
			}()
			synctest.Wait()
		}
		require.Equal(t, []Priority{Local, Gossip, Sync}, []Priority{<-finished, <-finished, <-finished})
	})
}

func TestPool_ShrinksWhileProving(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		proving := func() bool { return time.Since(began)/(100*time.Second) == 1 }
		slowPool(t, Config{Workers: 4, MinWorkers: 1, Proving: proving}).Verify(t.Context(), Sync,
			proofs(400+100+400, 1))
		require.InDelta(t, 300, time.Since(began).Seconds(), 2*MaxBatch)
	})
}

func TestPool_DropsCancelledProofs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, began := slowPool(t, Config{Workers: 1}), time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		for _, err := range p.Verify(ctx, Sync, proofs(2*queueLength, 1)) {
			require.ErrorIs(t, err, context.DeadlineExceeded)
		}
		require.Equal(t, []error{nil}, p.Verify(t.Context(), Sync, proofs(1, 1)))
		require.LessOrEqual(t, time.Since(began), (MaxBatch+1)*time.Second)
	})
}

func cpuTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// BenchmarkPool verifies with the full dataset.
func BenchmarkPool(b *testing.B) {
	cores := runtime.GOMAXPROCS(0)
	pow := randomx.NewLazy(randomx.Config{
		Key: []byte(post.PowKey), Mode: randomx.Fast, VMs: cores, InitCores: cores,
	}, 0)
	defer pow.Close()
	_, err := pow.Solve(b.Context(), post.PowTask{Difficulty: [32]byte{0xff}}) // waits for the dataset
	require.NoError(b, err)
	v, err := post.NewVerifier(params(8192), pow, cores)
	require.NoError(b, err)
	for _, workers := range slices.Compact([]int{1, cores}) {
		for _, k3 := range []uint32{1, 37} {
			b.Run(fmt.Sprintf("workers=%d/labels=%d", workers, k3), func(b *testing.B) {
				p, tasks := New(v, Config{Workers: workers}), proofs(64, k3)
				began := cpuTime(b)
				for b.Loop() {
					require.Equal(b, make([]error, len(tasks)), p.Verify(b.Context(), Sync, tasks))
				}
				b.ReportMetric(1000*b.Elapsed().Seconds()/float64(b.N*len(tasks)), "ms/proof")
				b.ReportMetric(1000*(cpuTime(b)-began).Seconds()/float64(b.N*len(tasks)), "cpu-ms/proof")
			})
		}
	}
}
