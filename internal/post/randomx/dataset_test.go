package randomx

import (
	"bytes"
	"context"
	"log/slog"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/fstest"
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

func TestAvailableMemory_IsTheSmallestLimit(t *testing.T) {
	root := fstest.MapFS{}
	write := func(name, text string) { root[name] = &fstest.MapFile{Data: []byte(text)} }
	require.Greater(t, availableMemory(root, true), int64(fastMemory))
	write("proc/meminfo", "MemTotal: 99 kB\nMemAvailable:    8 kB\nHugePages_Free: 2\nHugepagesize: 4 kB\n")
	require.EqualValues(t, 8<<10, availableMemory(root, false))
	require.EqualValues(t, 16<<10, availableMemory(root, true))
	write("proc/self/cgroup", "0::/pod/container\n")
	write("sys/fs/cgroup/pod/container/memory.max", "max\n")
	write("sys/fs/cgroup/pod/memory.max", "5000\n")
	write("sys/fs/cgroup/pod/memory.stat", "anon 600\nfile 3000\nshmem 400\n")
	require.EqualValues(t, 4000, availableMemory(root, false))
}

func TestAllowedMemory_FindsTheGroupOfCgroupV1(t *testing.T) {
	root := fstest.MapFS{
		"proc/self/cgroup":                 {Data: []byte("5:cpu:/other\n4:memory:/unit\n0::/\n")},
		"sys/fs/cgroup/memory/memory.stat": {Data: []byte("hierarchical_memory_limit 9000\ntotal_rss 1000\n")},
	}
	require.EqualValues(t, 8000, allowedMemory(root), "in a container")
	root["sys/fs/cgroup/memory/unit/memory.stat"] = &fstest.MapFile{
		Data: []byte("hierarchical_memory_limit 500\ntotal_rss 100\n"),
	}
	require.EqualValues(t, 400, allowedMemory(root), "in a unit of systemd")
}

func TestHugePages_AreRationedInAPodThatRequestsNone(t *testing.T) {
	root := fstest.MapFS{
		"proc/self/cgroup": {Data: []byte("0::/pod/container\n")},
		"sys/fs/cgroup/pod/container/hugetlb.2MB.max": {Data: []byte("max\n")},
	}
	require.False(t, hugePagesRationed(root))
	root["sys/fs/cgroup/pod/hugetlb.2MB.max"] = &fstest.MapFile{Data: []byte("0\n")}
	require.True(t, hugePagesRationed(root))
}

func BenchmarkDataset(b *testing.B) {
	for b.Loop() {
		h, err := New(Config{Key: []byte(post.PowKey), Mode: Fast, InitCores: runtime.GOMAXPROCS(0)})
		require.NoError(b, err)
		h.Close()
	}
}
