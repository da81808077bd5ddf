package gpuworker

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/internal/testutil/workertest"
	"github.com/smeshery/smeshery/pkg/post"
)

func cheapReference(uint64) (labeler, error) { return cheap{}, nil }

// closingCard counts how often its memory is freed.
type closingCard struct {
	card
	closed atomic.Int32
}

func (c *closingCard) Close() { c.closed.Add(1) }

func TestServer_IsReadyWhenEachDeviceHasComputedCorrectLabels(t *testing.T) {
	certs := workertest.New(t).Join("gpu1", contract.GPURole)
	var engines []provider.Engine
	for range maxDevices - 1 {
		engines = append(engines, &cores{hook: func([]byte) {}})
	}
	computed, proceed := make(chan struct{}), make(chan struct{})
	engines = append(engines, &cores{hook: func([]byte) { close(computed); <-proceed }})
	s, err := Listen(t.Context(), ServerConfig{
		Address: "127.0.0.1:0", Certs: certs, Devices: devicesOf(engines...), Log: discard,
	})
	require.NoError(t, err)
	server, ctx := actor.NewGroup(t.Context())
	defer server.Stop()
	server.Go(func() error { return s.Run(ctx) })
	require.Eventually(t, func() bool { return s.lifecycle.Ready() == nil }, time.Minute, time.Millisecond)
	require.ErrorContains(t, s.Ready(), "device 0 has not passed", "the cost is unknown")

	require.NoError(t, enrollment.Trust{ScryptN: 2}.Store(certs))
	<-computed
	require.Error(t, s.Ready())
	close(proceed)
	require.Eventually(t, func() bool { return s.Ready() == nil }, time.Minute, time.Millisecond)
}

func TestServer_EndsWhenARequiredDeviceComputesAWrongLabel(t *testing.T) {
	certs := workertest.New(t).Join("gpu1", contract.GPURole)
	require.NoError(t, enrollment.Trust{ScryptN: 2}.Store(certs))
	good, bad := &cores{hook: func([]byte) {}}, &cores{hook: func(out []byte) { out[len(out)-1]++ }}
	s, err := Listen(t.Context(), ServerConfig{
		Address: "127.0.0.1:0", Certs: certs, Devices: devicesOf(good, bad), RequireAllDevices: true, Log: discard,
	})
	require.NoError(t, err)
	err = s.Run(t.Context())
	require.ErrorIs(t, err, errWrong)
	require.ErrorContains(t, err, "self-test of device 1")
}

func TestSelfTest_RepeatsForAFailedDeviceWhileTheOthersWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		repaired := time.Now().Add(time.Hour)
		good := new(closingCard)
		bad := &card{after: func(post.LabelJob, []byte) error {
			if time.Now().Before(repaired) {
				return errReset
			}
			return nil
		}}
		q := newDeviceQueue(devicesOf(good, bad), discard, nil)
		ended := make(chan error)
		go func() { ended <- q.selfTest(t.Context(), 2, cheapReference, false) }()
		synctest.Wait()
		require.ErrorContains(t, q.tested(), "device 1")
		require.EqualValues(t, 1, good.closed.Load(), "an idle device holds no memory")

		turn, err := q.acquire(t.Context(), "rack1", request{N: 2})
		require.NoError(t, err)
		turn.end()
		require.EqualValues(t, testLabels, good.labels.Load(), "a request does not repeat the test")

		require.NoError(t, <-ended)
		require.NoError(t, q.tested())
		require.Empty(t, q.lastFailures())
	})
}

func TestSelfTest_DoesNotDelayTheExit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const tuning = 3 * time.Minute
		q := newDeviceQueue(devicesOf(&card{speed: testLabels / tuning.Seconds()}), discard, nil)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		began := time.Now()
		require.ErrorIs(t, q.selfTest(ctx, 2, cheapReference, false), context.DeadlineExceeded)
		q.close()
		require.Equal(t, time.Second, time.Since(began))
		q.devices[0].preparing <- struct{}{} // the bubble must outlast the test of the device
	})
}
