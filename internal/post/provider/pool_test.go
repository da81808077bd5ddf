package provider

import (
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/post"
)

var errLost = errors.New("device lost")

// unsteady is a device that fails in some calls, after it wrote wrong labels.
type unsteady struct {
	cores *cpu.Engine
	fails func() bool
	calls atomic.Int32
}

func (*unsteady) Close()                  {}
func (*unsteady) BatchSize(uint64) uint64 { return 1 << 20 }

func (u *unsteady) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	u.calls.Add(1)
	if u.fails() {
		clear(out)
		return post.NonceSearch{Found: true}, errLost
	}
	return u.cores.Labels(job, out)
}

func pool(clock *time.Time, engines ...engine) *Pool {
	p := &Pool{cores: cpu.New(1), step: 64, now: func() time.Time { return *clock }}
	for _, e := range engines {
		p.devices = append(p.devices, &device{engine: e})
	}
	return p
}

// TestPool_MatchesCPU: whichever devices fail, labels and nonce are what the cores compute.
func TestPool_MatchesCPU(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var now time.Time
		var engines []engine
		for range rapid.IntRange(0, 4).Draw(t, "devices") {
			from := int32(rapid.IntRange(0, 8).Draw(t, "first failure"))
			u := &unsteady{cores: cpu.New(1)}
			u.fails = func() bool { return u.calls.Load() > from }
			engines = append(engines, u)
		}
		p := pool(&now, engines...)
		var limit [32]byte
		limit[0] = rapid.Byte().Draw(t, "difficulty")
		job := post.LabelJob{N: 2, Start: rapid.Uint64().Draw(t, "start"), Difficulty: &limit}
		for range 3 {
			got := make([]byte, rapid.IntRange(0, 1000).Draw(t, "count")*post.LabelSize)
			expected := make([]byte, len(got))
			search, err := p.Labels(job, got)
			require.NoError(t, err)
			expectedSearch, err := cpu.New(1).Labels(job, expected)
			require.NoError(t, err)
			require.Equal(t, expected, got)
			require.Equal(t, expectedSearch, search)
			now = now.Add(time.Duration(rapid.IntRange(0, 30).Draw(t, "seconds")) * time.Second)
		}
	})
}

func TestPool_RetriesFailedDevice(t *testing.T) {
	now := time.Unix(0, 0)
	broken := true
	u := &unsteady{cores: cpu.New(1), fails: func() bool { return broken }}
	p := pool(&now, u)
	var delays []time.Duration
	p.failed = func(err error, retry time.Duration) {
		require.ErrorIs(t, err, errLost)
		delays = append(delays, retry)
	}
	labels := func() {
		_, err := p.Labels(post.LabelJob{N: 2}, make([]byte, 200*post.LabelSize))
		require.NoError(t, err)
	}
	labels()
	labels() // too early for another try
	require.EqualValues(t, 1, u.calls.Load())
	now = now.Add(firstRetry)
	labels()
	require.Equal(t, []time.Duration{firstRetry, 2 * firstRetry}, delays)
	broken = false
	now = now.Add(2 * firstRetry)
	labels()
	labels()
	require.EqualValues(t, 4, u.calls.Load())
	require.Len(t, delays, 2)
}

// TestPool_Stops: the cores replace a failed device only until the caller stops.
func TestPool_Stops(t *testing.T) {
	done := make(chan struct{})
	u := &unsteady{cores: cpu.New(1), fails: func() bool { close(done); return true }}
	_, err := pool(new(time.Time), u).Until(done).Labels(post.LabelJob{N: 2}, make([]byte, 200*post.LabelSize))
	require.ErrorIs(t, err, ErrStopped)
}

func TestPool_OnDevicesDoesNotUseTheCores(t *testing.T) {
	now := time.Unix(0, 0)
	broken := true
	engine := pool(&now, &unsteady{cores: cpu.New(1), fails: func() bool { return broken }}).OnDevicesUntil(nil)
	_, err := engine.Labels(post.LabelJob{N: 2}, make([]byte, 200*post.LabelSize))
	require.ErrorIs(t, err, ErrAllFailed)
	broken = false
	now = now.Add(firstRetry)
	_, err = engine.Labels(post.LabelJob{N: 2}, make([]byte, 200*post.LabelSize))
	require.NoError(t, err)
}

func TestPool_RejectsInvalidCost(t *testing.T) {
	u := &unsteady{cores: cpu.New(1), fails: func() bool { return false }}
	_, err := pool(new(time.Time), u).Labels(post.LabelJob{N: 3}, make([]byte, 16))
	require.ErrorIs(t, err, post.ErrScryptParams)
	require.Zero(t, u.calls.Load())
}

func TestOpen_SelectsProviders(t *testing.T) {
	needs.OpenCL(t)
	all, err := List()
	require.NoError(t, err)
	require.Equal(t, CPU, all[len(all)-1].ID)
	require.Greater(t, len(all), 2, "PoCL presents two devices")
	_, err = Open(Options{IDs: []uint32{uint32(len(all))}})
	require.ErrorIs(t, err, ErrUnknown)
	_, err = Open(Options{IDs: []uint32{0, CPU}})
	require.ErrorContains(t, err, "select the others")

	for _, ids := range [][]uint32{nil, {CPU}, {0}, {0, 0}, {0, 1}} {
		p, err := Open(Options{IDs: ids, Threads: 1})
		require.NoError(t, err)
		speed, err := Speed(t.Context(), p, 2, time.Millisecond)
		require.NoError(t, err)
		require.Positive(t, speed)
		p.Close()
	}
}

func TestShare_OfASlowDeviceDelaysNoOther(t *testing.T) {
	all := []*device{{speed: 1}, {speed: 1000}}
	part := newWork(post.LabelJob{}, make([]byte, 10_000*post.LabelSize)).share(all[0], all)
	require.LessOrEqual(t, part.count, uint64(10))
}

func TestDefaults_PreferDiscreteGPUs(t *testing.T) {
	all := []Provider{{GPU: true, Integrated: true}, {ID: 1, GPU: true}, {ID: 2}, {ID: CPU}}
	require.Equal(t, []uint32{1}, defaults(all))
	require.Equal(t, []uint32{2}, defaults(all[2:]))
	require.Empty(t, defaults(all[3:]))
	require.Equal(t, []uint32{0}, defaults(slices.Delete(all, 1, 2)))
}
