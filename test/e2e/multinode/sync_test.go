package multinode

import (
	"flag"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/p2p"
	"github.com/smeshery/smeshery/services/gossip/peertest"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

var (
	syncEpochs = flag.Int("sync-epochs", 20, "`number` of epochs that TestSync_FromOnePeer syncs")
	syncIdle   = flag.Duration("sync-idle", 0,
		"`time` after which TestSync_FromOnePeer prints the memory of an idle node")
	syncPost       = flag.Bool("sync-post", true, "whether the nodes of TestSync_FromOnePeer verify PoST proofs")
	syncIdentities = flag.Int("sync-identities", 6, "`number` of identities in the network of TestSync_FromOnePeer")
)

// A node syncs a history from genesis, and a second node syncs from the first. Both compute all its
// state roots. With -v it prints their speeds and their memory.
func TestSync_FromOnePeer(t *testing.T) {
	needs.Suite(t)
	harness.Program(t) // the history ages while it is built
	h := newHistory(t, *syncEpochs, *syncIdentities)
	reference := new(peertest.Peer)
	origin, stop := h.serve(reference)
	first := h.join(origin)
	first.sync("from a peer with the limits of go-spacemesh")
	stop()
	lists := reference.Count(fetch.EpochInfo)
	require.Zero(t, lists.Abandoned+lists.Dropped, "requests for lists were wasted")
	second := h.join(first.address)
	second.sync("from a node")
	<-time.After(*syncIdle)
	t.Logf("%.0f MB resident after %s", second.Metric(`process_resident_memory_bytes`)/1e6, *syncIdle)
}

// newcomer is a node without identities in the network of a history.
type newcomer struct {
	*harness.Node
	history *history
	address string // for peers
}

// join starts a node with an empty directory and some peers.
func (h *history) join(peers ...string) *newcomer { return h.joinWith(nil, peers...) }

// joinWith is join with further flags.
func (h *history) joinWith(flags []string, peers ...string) *newcomer {
	t := h.t
	dir := filepath.Join(harness.DataDir(t), "node")
	listen := "/ip4/" + strings.Replace(porttest.Reserve(t), ":", "/tcp/", 1)
	api, metrics := porttest.Reserve(t), porttest.Reserve(t)
	id, err := p2p.PeerID(filepath.Join(dir, "p2p"))
	require.NoError(t, err)
	type section = map[string]any
	s := harness.NewNode(t, dir, "run", "--config", harness.ConfigFile(t, section{
		"preset": "fastnet",
		"genesis": section{
			"genesis-time": h.Params.Genesis.Time.Format(time.RFC3339), "accounts": h.Accounts(),
		},
		"post": section{"post-min-numunits": 1},
		"p2p": section{
			"listen": []string{listen}, "bootnodes": peers, "min-peers": len(peers),
			"p2p-private-network": true, "disable-natport": true,
		},
		"bootstrap": section{"bootstrap-url": ""},
		"smeshing": section{
			"smeshing-start": false, "smeshing-verifying-opts": section{"smeshing-opts-verifying-disable": !*syncPost},
		},
		"smeshery": section{"metrics-listener": metrics},
		"api": section{
			"grpc-public-listener":  "127.0.0.1:0",
			"grpc-private-listener": "127.0.0.1:0", "grpc-post-listener": "127.0.0.1:0",
			"grpc-json-listener": api, "grpc-tls-listener": "",
		},
	}))
	s.Args = append(s.Args, flags...)
	s.Start()
	return &newcomer{s, h, listen + "/p2p/" + id}
}

// sync waits until the node has the history, except for the last layers, which too few ballots vote on. It returns
// the time for that.
func (n *newcomer) sync(source string) time.Duration {
	t, h := n.history.t, n.history
	genesis, last := uint32(h.Params.EffectiveGenesis()), uint32(h.Decided())
	count := *syncIdentities * *syncEpochs
	started := time.Now()
	require.Eventually(t, func() bool {
		return len(n.SmeshersIn(uint32(h.Params.Epoch(h.Last))-1)) == *syncIdentities
	}, 10*time.Minute, 50*time.Millisecond)
	atxs := time.Since(started)
	n.Reach(last)
	layers := time.Since(started) - atxs
	t.Logf("%s: %d ATXs in %.1f s (%.0f/s), %d layers in %.2f s (%.0f/s), %.1f MB received", source,
		count, atxs.Seconds(), float64(count)/atxs.Seconds(), last-genesis, layers.Seconds(),
		float64(last-genesis)/layers.Seconds(),
		n.Metric(`smeshery_gossip_traffic_bytes_total\{.*direction="received".*\}`)/1e6)

	for next := genesis + 1; next <= last; {
		page := n.Layers(next, last)
		require.NotEmpty(t, page)
		for _, l := range page {
			require.Equal(t, h.Roots[wire.LayerID(next)], wire.Hash32(l.StateHash), "layer %d", next)
			next++
		}
	}
	return atxs + layers
}
