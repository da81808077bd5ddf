package randomx

import (
	"bytes"
	"context"
	"log/slog"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/post"
)

// machine has a Lazy whose hashers have no memory and compute nothing, in virtual time.
type machine struct {
	*Lazy
	t      *testing.T
	memory atomic.Int64
	builds atomic.Int64
}

const buildTime = 30 * time.Second

func onMachine(t *testing.T, cfg Config, f func(m *machine)) {
	synctest.Test(t, func(t *testing.T) {
		m := &machine{Lazy: NewLazy(cfg, 3*time.Minute), t: t}
		m.memory.Store(8 << 30)
		m.available = m.memory.Load
		m.open = func(_ context.Context, cfg Config) (*Hasher, error) {
			h := &Hasher{closed: make(chan struct{})}
			if cfg.Mode == Fast {
				m.builds.Add(1)
				time.Sleep(buildTime)
				h.flags = FlagFullMem
			}
			return h, nil
		}
		defer func() {
			m.Close()
			time.Sleep(buildTime + time.Second)
			require.False(t, m.Open())
		}()
		f(m)
	})
}

// verify requests hashes at a rate, and reports whether the last one had the dataset. None may wait.
func (m *machine) verify(perSecond int, d time.Duration) (fast bool) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Second / time.Duration(perSecond)) {
		began := time.Now()
		h, err := m.beginHash()
		require.NoError(m.t, err)
		require.Zero(m.t, time.Since(began))
		fast = h.flags&FlagFullMem != 0
	}
	return fast
}

func (m *machine) holds() (light, fast bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.light != nil, m.fast != nil
}

func TestLazy_HasDatasetOnlyForBacklog(t *testing.T) {
	onMachine(t, Config{}, func(m *machine) {
		require.False(m.t, m.verify(8, 20*time.Minute))
		require.True(m.t, m.verify(80, 70*time.Second))
		light, _ := m.holds()
		require.False(m.t, light, "the cache is freed")
		require.True(m.t, m.verify(20, 10*time.Minute))
		require.False(m.t, m.verify(1, 5*time.Minute), "a trickle does not keep the dataset")
		require.EqualValues(m.t, 1, m.builds.Load())
		time.Sleep(59 * time.Minute)
		require.True(m.t, m.Open(), "the next epoch of a small network needs the cache")
		time.Sleep(2 * time.Minute)
		require.False(m.t, m.Open())
	})
}

func TestLazy_FollowsAvailableMemory(t *testing.T) {
	onMachine(t, Config{}, func(m *machine) {
		m.memory.Store(fastMemory - 1)
		require.False(m.t, m.verify(80, time.Minute))
		m.memory.Store(fastMemory)
		require.True(m.t, m.verify(20, retryDelay+time.Minute), "it is tried again during the backlog")
		m.memory.Store(lowMemory - 1)
		require.False(m.t, m.verify(80, 2*reviewInterval))
	})
}

func TestLazy_HonoursFlags(t *testing.T) {
	onMachine(t, Config{Mode: Fast, Verifying: DatasetFor(106)}, func(m *machine) {
		require.False(m.t, m.verify(80, 2*time.Minute))
	})
	onMachine(t, Config{Verifying: DatasetFor(106 | FlagFullMem)}, func(m *machine) {
		require.NoError(m.t, m.SelfTest())
		time.Sleep(time.Minute)
		_, hasDataset := m.holds()
		require.True(m.t, hasDataset, "before the first proof")
		require.True(m.t, m.verify(1, time.Minute))
		time.Sleep(time.Hour)
		require.True(m.t, m.verify(1, time.Second))
	})
}

func TestLazy_KeepsDatasetForSolving(t *testing.T) {
	onMachine(t, Config{Mode: Fast}, func(m *machine) {
		<-m.beginSolve()
		time.Sleep(time.Hour)
		m.endSolve()
		require.True(m.t, m.verify(1, 2*time.Minute))
		require.False(m.t, m.verify(1, 2*time.Minute))
		ctx, cancel := context.WithCancel(m.t.Context())
		cancel()
		_, err := m.Solve(ctx, post.PowTask{}) // it leaves a build running, which ends after Close
		require.ErrorIs(m.t, err, context.Canceled)
	})
}

func TestSelfTest_KeepsTheCacheOnlyForLightMode(t *testing.T) {
	for mode, kept := range map[Mode]bool{Light: true, Fast: false} {
		onMachine(t, Config{Mode: mode}, func(m *machine) {
			require.NoError(m.t, m.SelfTest())
			require.Equal(m.t, kept, m.Open())
		})
	}
}

func TestLazy_SolvesWithoutMemoryForDataset(t *testing.T) {
	var log bytes.Buffer
	l := NewLazy(Config{Key: []byte(post.PowKey), Mode: Fast, Log: slog.New(slog.NewTextHandler(&log, nil))}, 0)
	defer l.Close()
	l.available = func() int64 { return 1 << 30 }
	_, err := l.Solve(t.Context(), post.PowTask{Difficulty: [32]byte{0xff}})
	require.NoError(t, err)
	require.Contains(t, log.String(), "1024 MiB are available")
}

func BenchmarkDataset(b *testing.B) {
	for b.Loop() {
		h, err := New(Config{Key: []byte(post.PowKey), Mode: Fast, InitCores: runtime.GOMAXPROCS(0)})
		require.NoError(b, err)
		h.Close()
	}
}
