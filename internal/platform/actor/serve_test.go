package actor_test

import (
	"context"
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

func TestSuperviseListener_ListensAgain(t *testing.T) {
	broken, err := net.Listen("unix", t.TempDir()+"/s")
	require.NoError(t, err)
	require.NoError(t, broken.Close())
	attempts := 0
	serve := func(context.Context, net.Listener) error {
		attempts++
		require.LessOrEqual(t, attempts, 2)
		client, err := net.Dial("unix", broken.Addr().String())
		if err != nil {
			return err
		}
		return client.Close()
	}
	actor.Supervisor{}.SuperviseListener(t.Context(), "test", broken, new(net.ListenConfig).Listen, serve)
	require.Equal(t, 2, attempts)
}
