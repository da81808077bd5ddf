package gpuworker

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/internal/testutil/workertest"
	"github.com/smeshery/smeshery/pkg/post"
)

var errReset = errors.New("the GPU was reset")

// lostCard fails each call.
type lostCard struct{ card }

func (*lostCard) Labels(post.LabelJob, []byte) (post.NonceSearch, error) {
	return post.NonceSearch{}, errReset
}

func TestServer_EndsWhenAllDevicesHaveFailed(t *testing.T) {
	farm := workertest.New(t)
	s, err := Listen(t.Context(), ServerConfig{
		Address: "127.0.0.1:0", Certs: farm.Join("gpu1", contract.GPURole),
		Devices: devicesOf(new(lostCard), new(lostCard)), Log: discard,
	})
	require.NoError(t, err)
	server, ctx := actor.NewGroup(t.Context())
	server.Go(func() error { return s.Run(ctx) })
	_, err = s.queue.acquire(t.Context(), "rack1", request{N: 2})
	require.ErrorIs(t, err, errReset)

	err = server.Wait()
	require.ErrorIs(t, err, provider.ErrAllFailed)
	require.ErrorIs(t, err, errReset)
}

func TestServer_GoesOnWhileADeviceWorks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newDeviceQueue(devicesOf(new(card), new(card)), discard, nil)
		first, second := q.devices[0], q.devices[1]
		awaitExit := func() error {
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			return q.failWithLastDevice(ctx)
		}
		first.drop(errReset)
		require.NoError(t, awaitExit())

		require.NoError(t, first.prepare(2, nil))
		second.drop(errReset)
		require.NoError(t, awaitExit(), "the first device has recovered")

		first.drop(errReset)
		require.ErrorIs(t, awaitExit(), provider.ErrAllFailed, "the second is past its penalty, but has not worked")
	})
}
