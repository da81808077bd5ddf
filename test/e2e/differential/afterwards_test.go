package differential_test

import (
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"testing"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// watched is the number of layers that the network runs after the cases.
const watched = 10

// watch looks for harm that shows only later.
func (w *world) watch(t *testing.T) {
	from := w.now() + 1
	to := from + watched - 1
	require.EqualValues(t, live, epochOf(to+2), "the machine is too slow to finish within the epoch")
	w.reach(to+1, 0)
	assert.EventuallyWithT(t, func(t *assert.CollectT) {
		for _, n := range w.nodes {
			assert.GreaterOrEqual(t, n.status().AppliedLayer, to, "the state of %s", n.name)
			assert.Equal(t, w.nodes[0].results(t, to), n.results(t, to), "the blocks and roots of %s", n.name)
			assert.ElementsMatch(t, w.listed(t, w.nodes[0], from, to), w.listed(t, n, from, to),
				"the ballots of %s", n.name)
		}
	}, patience, time.Second)
	for _, n := range w.nodes {
		w.checkRewards(t, n, from, to)
		w.checkDependencies(t, n, to)
		w.checkPeers(t, n)
		if !n.upstream {
			n.checkProblems(t)
		}
	}
}

// results returns the block and the state root of each live layer.
func (n *node) results(t require.TestingT, to wire.LayerID) []string {
	layers, err := n.layers(firstLive, to)
	require.NoError(t, err, n.name)
	// The API repeats a layer for each block that the node has of it.
	return slices.Compact(many(len(layers), func(i int) string {
		var id []byte
		if layers[i].HasBlock() {
			id = layers[i].Block.ID
		}
		return fmt.Sprintf("layer %d: block %.5x, root %.5x", layers[i].Number, id, layers[i].StateHash)
	}))
}

// listed returns the ballots that a node lists for some layers.
func (w *world) listed(t require.TestingT, n *node, from, to wire.LayerID) (all []wire.Hash32) {
	for l := from; l <= to; l++ {
		var list wire.LayerData
		require.NoError(t, w.observer.ask(n, fetch.LayerBallots, &l, &list), n.name)
		for _, id := range list.Ballots {
			all = append(all, wire.Pad32(id))
		}
	}
	return all
}

// checkRewards checks that a node has paid each node in most layers. An identity may lack a slot in some.
func (w *world) checkRewards(t *testing.T, n *node, from, to wire.LayerID) {
	var list struct{ Rewards []harness.Reward }
	require.NoError(t, n.call("RewardService/List", section{"startLayer": from, "endLayer": to, "limit": 100}, &list))
	paid := make(map[wire.NodeID]int)
	for _, r := range list.Rewards {
		paid[wire.NodeID(r.Smesher)]++
	}
	for i, s := range w.honest {
		t.Logf("%s has paid %s in %d of %d layers", n.name, w.nodes[i].name, paid[s.id], watched)
		assert.Greater(t, paid[s.id], watched/2, "the rewards of %s at %s", w.nodes[i].name, n.name)
	}
}

// checkDependencies checks that a node serves all that a peer needs for the ballots that it lists.
func (w *world) checkDependencies(t *testing.T, n *node, to wire.LayerID) {
	needed := map[wire.Hint][]wire.Hash32{wire.HintBallot: w.listed(t, n, firstLive, to)}
	need := func(hint wire.Hint, hash wire.Hash32) {
		if _, old := w.prunable.Load(hash); !old && !wire.IsZero(hash) && !slices.Contains(needed[hint], hash) {
			needed[hint] = append(needed[hint], hash)
		}
	}
	ballots, err := w.observer.Fetch(n.id, wire.HintBallot, needed[wire.HintBallot]...)
	require.NoError(t, err, n.name)
	for _, raw := range ballots {
		var b wire.Ballot
		require.NoError(t, codec.Decode(raw, &b), n.name)
		need(wire.HintBallot, wire.Pad32(b.Votes.Base))
		need(wire.HintBallot, wire.Pad32(b.RefBallot))
		need(wire.HintATX, wire.Hash32(b.AtxID))
		if b.EpochData != nil {
			need(wire.HintActiveSet, b.EpochData.ActiveSetHash)
		}
	}
	for hint, hashes := range needed {
		served, err := w.observer.Fetch(n.id, hint, hashes...)
		require.NoError(t, err, n.name)
		lacking := slices.DeleteFunc(hashes, func(hash wire.Hash32) bool { return served[hash] != nil })
		assert.Empty(t, lacking, "%s lists ballots, but does not serve these of %s", n.name, hint)
	}
}

// checkProblems checks that a Smeshery node does not report a disagreement with its network.
func (n *node) checkProblems(t *testing.T) {
	report, _ := harness.Command(t, "status", "--json", "--data-dir", n.dir).Output() // a problem may fail it
	require.True(t, json.Valid(report), "the status of %s: %s", n.name, report)
	assert.NotContains(t, string(report), "VotesRefused", n.name)
}

// checkPeers checks that a node has neither banned nor disconnected an honest peer.
func (w *world) checkPeers(t *testing.T, n *node) {
	assert.True(t, w.observer.IsConnected(n.id), "%s has disconnected the observer", n.name)
	if n.upstream {
		w.checkConnections(t, n)
		return
	}
	log := n.logged()
	for _, other := range w.nodes {
		penalty := regexp.MustCompile(`peer (banned|disconnected).*` + other.id.String() + `.*`)
		assert.Empty(t, penalty.FindString(log), "%s has penalised %s", n.name, other.name)
	}
}

// checkConnections checks the age of go-spacemesh's connections, because it does not log whom it disconnects.
func (w *world) checkConnections(t *testing.T, n *node) {
	conn := must(grpc.NewClient(n.private, grpc.WithTransportCredentials(insecure.NewCredentials())))
	defer conn.Close()
	asked, ages := time.Now(), make(map[string]time.Duration)
	stream, err := v1.NewAdminServiceClient(conn).PeerInfoStream(t.Context(), &emptypb.Empty{})
	for err == nil {
		var p *v1.PeerInfo
		p, err = stream.Recv()
		for _, c := range p.GetConnections() {
			ages[p.GetId()] = max(ages[p.GetId()], c.GetUptime().AsDuration())
		}
	}
	require.ErrorIs(t, err, io.EOF)
	for _, other := range w.nodes[1:len(w.honest)] {
		assert.Greater(t, ages[other.id.String()], asked.Sub(other.since), "%s has disconnected %s", n.name, other.name)
	}
}
