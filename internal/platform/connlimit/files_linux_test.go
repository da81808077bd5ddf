package connlimit

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"

	"github.com/smeshery/smeshery/internal/testutil/confinetest"
)

func TestListeners_ShareTheLimitOfOpenFiles(t *testing.T) {
	confinetest.Run(t, nil, func() {
		const budget = 40
		confinetest.Limit(t, unix.RLIMIT_NOFILE, OwnFiles+2*budget)
		limits := small()
		limits.Connections, limits.PerAddress = 4096, 4096
		quiet, first, second := serveGRPC(t, limits), serveGRPC(t, limits), serveGRPC(t, limits)
		for range guaranteed + 2 {
			honest(t, quiet)
		}

		// Each new client is served, although all connections before it are busy. Both ends are in this process, so
		// without a budget these would be more files than it may open.
		for range 100 {
			for _, flooded := range []*Listener{first, second} {
				watch, err := client(t, flooded).Watch(t.Context(), &healthpb.HealthCheckRequest{})
				require.NoError(t, err)
				_, err = watch.Recv()
				require.NoError(t, err)
			}
		}
		require.Equal(t, budget, quiet.connections()+first.connections()+second.connections())
		require.Equal(t, guaranteed+2, quiet.connections(), "the flood is at other listeners")
		require.NoError(t, os.WriteFile(filepath.Join(t.TempDir(), "journal"), nil, 0o600))
	})
}

func TestListeners_KeepEssentialClientsDuringAFlood(t *testing.T) {
	confinetest.Run(t, nil, func() {
		const budget, postServices = 40, 30
		confinetest.Limit(t, unix.RLIMIT_NOFILE, OwnFiles+2*budget)
		limits := small()
		limits.Connections, limits.PerAddress = 4096, 4096
		public := serveGRPC(t, limits)
		limits.Essential = true
		post := serveGRPC(t, limits)
		for range postServices {
			honest(t, post)
			honest(t, public)
		}
		require.Equal(t, postServices, post.connections())
		require.Equal(t, budget-postServices, public.connections())
	})
}
