package differential_test

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// The parameters of all networks. A run takes place within one epoch.
const (
	layerTime     = 7 * time.Second
	perEpoch      = 100
	layerSize     = 50
	tickSize      = 200
	maxUnits      = 2000
	maxExceptions = 200
	window        = 2 * perEpoch
	committee     = 400
	// confidence is the layer of an epoch in which its own committee takes over.
	confidence = 40

	// live is the epoch of a network with a history. It is the first in which a node can have pruned ballots.
	live      = 6
	firstLive = live * perEpoch
	// past is the number of its layers that belong to the history.
	past = 8
	// genesis is the last layer without ballots.
	genesis = 2*perEpoch - 1
	// firstV2 is the first epoch in which a network with drafts publishes ATXs of version 2.
	firstV2 = 3
)

// plan is what distinguishes the networks.
type plan struct {
	// start is the layer at which the clock stands when the nodes start.
	start wire.LayerID
	hdist int
	// drafts selects ATXs of version 2 and hare 4.
	drafts bool
}

// world is one network.
type world struct {
	plan
	params   network.Params
	shared   *store
	observer *observer
	nodes    []*node
	verdicts *verdicts
	// bootstrap is the URL of the beacon and the active set of a network without a history.
	bootstrap string

	// honest are the identities for the nodes, of which the first has a majority. The first block of each epoch also
	// rewards minor.
	honest []*smesher
	minor  *smesher
	// anchors are the ballots of the history, and blocks are its blocks. Both ascend by layer.
	anchors []*ballot
	blocks  []wire.Vote
	// weight is the weight of the history's active set, and joined what cases have added for the live epoch's
	// committee.
	weight uint64
	joined atomic.Uint64

	// prunable has the hashes of the sets of old epochs, which no node has to keep (spec 06 §14).
	prunable sync.Map

	mu sync.Mutex
	// voters are the small members of the committee that no case uses at present.
	voters []*smesher

	// trials counts the cases that have begun. busy counts those that neither have ended nor wait for restarted.
	trials        int
	running, busy sync.WaitGroup
	restarted     chan struct{}
}

func newWorld(t *testing.T, p plan) *world {
	harness.Program(t)
	w := &world{plan: p, params: network.Fastnet(), verdicts: loadVerdicts(t), restarted: make(chan struct{})}
	w.params.LayersPerEpoch, w.params.LayerDuration = perEpoch, layerTime
	w.params.Genesis.Time = time.Now().Add(-time.Duration(p.start) * layerTime).Truncate(time.Second).UTC()
	w.shared = &store{lists: &lists{make(map[wire.EpochID][]wire.ATXID), make(map[wire.LayerID][]wire.BallotID)}}
	return w
}

func (w *world) now() wire.LayerID { return w.params.Clock().LayerAt(time.Now()) }

// reach waits until some time has passed in a layer.
func (w *world) reach(l wire.LayerID, offset time.Duration) {
	elapse(time.Until(w.params.Clock().Start(l).Add(offset)))
}

func (w *world) golden() wire.ATXID { return w.params.Genesis.GoldenATX() }

func (w *world) hareTopic() string {
	if w.drafts {
		return w.params.Hare4.ProtocolName
	}
	return w.params.Hare3.ProtocolName
}

func epochOf(l wire.LayerID) wire.EpochID { return wire.EpochID(l / perEpoch) }

func beaconOf(e wire.EpochID) wire.Beacon { return wire.Beacon{1, byte(e)} }

// elapse lets real time pass. The protocol has deadlines, and no condition shows that a node has ignored a message.
func elapse(d time.Duration) { <-time.After(d) }

// must is for computations that fail only if the test itself is wrong.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// many returns a list of n elements.
func many[T any](n int, element func(i int) T) []T {
	list := make([]T, n)
	for i := range list {
		list[i] = element(i)
	}
	return list
}
