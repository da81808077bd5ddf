package randomx

import (
	"context"
	"runtime"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/post"
)

func TestLazy_BuildsDatasetWhenBusy(t *testing.T) {
	l := NewLazy(Config{Key: []byte(post.PowKey), Mode: Fast}, 0)
	defer l.Close()
	finish := make(chan struct{})
	l.buildFast = func(context.Context, Config) (*Hasher, error) {
		<-finish
		return New(Config{Key: []byte("a key that shows which hasher is used")})
	}
	hash := func() [32]byte {
		out, err := l.Hash(nil)
		require.NoError(t, err)
		return out
	}
	first := hash()
	require.Nil(t, l.built)
	l.hashes, l.minute = busyHashes, time.Now()
	require.Equal(t, first, hash(), "hashes do not wait for the dataset")
	require.NotNil(t, l.built)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := l.Solve(ctx, post.PowTask{})
	require.ErrorIs(t, err, context.Canceled)
	close(finish)
	<-l.built
	require.NotEqual(t, first, hash())
}

func TestLazy_SolvesWithoutMemoryForDataset(t *testing.T) {
	var reported error
	l := NewLazy(Config{Key: []byte(post.PowKey), Mode: Fast, NoDataset: func(err error) { reported = err }}, 0)
	defer l.Close()
	l.buildFast = func(context.Context, Config) (*Hasher, error) { return nil, ErrMemory }
	_, err := l.Solve(t.Context(), post.PowTask{Difficulty: [32]byte{0xff}})
	require.NoError(t, err)
	require.ErrorIs(t, reported, ErrMemory)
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
	write("sys/fs/cgroup/pod/memory.stat", "anon 1000\nfile 3000\n")
	require.EqualValues(t, 4000, availableMemory(root, false))
}

func BenchmarkDataset(b *testing.B) {
	for b.Loop() {
		h, err := New(Config{Key: []byte(post.PowKey), Mode: Fast, InitCores: runtime.GOMAXPROCS(0)})
		require.NoError(b, err)
		h.Close()
	}
}
