package p2p

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/ipfs/go-datastore"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/services/gossip"
)

// Two hosts that know only a third find each other through its DHT.
func TestPeers_AreFoundInTheDHT(t *testing.T) {
	c := localConfig(t)
	c.DisableDHT = false
	first := listen(t, c)
	run(t, first, gossip.Handlers{})
	for i := range 2 {
		c.Dir, c.Bootnodes, c.MinPeers = t.TempDir(), first.Addrs(), 2
		h := listen(t, c)
		run(t, h, gossip.Handlers{})
		require.Eventually(t, func() bool {
			return len(h.Peers()) == i+1 && first.dht.RoutingTable().Size() == i+1
		}, patience, tick)
	}
}

// A host without bootnodes connects to the peers of its last run.
func TestPeers_AreKnownAfterRestart(t *testing.T) {
	other := listen(t, localConfig(t))
	run(t, other, gossip.Handlers{})
	c := localConfig(t, other.Addrs()...)
	restart := func() {
		h := listen(t, c)
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() { ended <- h.Run(ctx, gossip.Handlers{}) }()
		require.Eventually(t, func() bool { return len(h.Peers()) == 1 }, patience, tick)
		cancel()
		require.NoError(t, <-ended)
	}
	restart()
	c.Bootnodes = nil
	restart()

	require.NoError(t, os.WriteFile(filepath.Join(c.Dir, peersFile), []byte("damaged"), 0o600))
	require.Empty(t, listen(t, c).loadPeers())
}

// Without peers there is no DHT to advertise in. The host retries long before the next interval.
func TestAdvertise_RetriesAfterAFailure(t *testing.T) {
	c := localConfig(t)
	c.DisableDHT = false
	c.RoutingDiscoveryAdvertise, c.Discovery.AdvertiseDelay, c.Discovery.AdvertiseRetry = true, 0, tick
	log := make(lines, 64)
	h, err := Listen(c, Deps{Log: slog.New(slog.NewTextHandler(log, nil))})
	require.NoError(t, err)
	run(t, h, gossip.Handlers{})
	for range 2 {
		log.await(t, "advertising in the DHT failed")
	}
}

func TestRecords_AreLimited(t *testing.T) {
	ctx, r := t.Context(), newRecords(2)
	a, b, c := datastore.NewKey("a"), datastore.NewKey("b"), datastore.NewKey("c")
	batch, err := r.Batch(ctx)
	require.NoError(t, err)
	require.NoError(t, batch.Put(ctx, a, nil))
	require.NoError(t, batch.Put(ctx, b, nil))
	require.NoError(t, batch.Commit(ctx))
	require.ErrorIs(t, r.Put(ctx, c, nil), errRecordsFull)
	require.NoError(t, r.Put(ctx, a, []byte("new")), "a known key is replaced")
	require.NoError(t, r.Delete(ctx, a))
	require.NoError(t, r.Delete(ctx, a))
	require.NoError(t, r.Put(ctx, c, nil))
	require.ErrorIs(t, r.Put(ctx, a, nil), errRecordsFull)
}
