package interop

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/smeshery/smeshery/app/testnet"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/wire"
)

// MinEpochs leaves time for the transactions before new nodes join.
const MinEpochs = 4

// Check is a line of the report of Run.
type Check struct {
	Name string
	// Found describes the result, unless there is an Err.
	Found string
	Err   error
}

// Report has the checks of Run.
type Report []Check

// Passed reports whether no check failed.
func (r Report) Passed() bool {
	for _, c := range r {
		if c.Err != nil {
			return false
		}
	}
	return true
}

// Text returns a line for each check.
func (r Report) Text() string {
	var b strings.Builder
	for _, c := range r {
		result := "ok"
		text := c.Found
		if c.Err != nil {
			result = "FAILED"
			text = strings.ReplaceAll(strings.TrimSpace(c.Err.Error()), "\n", "\n\t")
		}
		fmt.Fprintf(&b, "%-6s  %-12s  %s\n", result, c.Name, text)
	}
	return b.String()
}

// check adds the result of a check that must end by a time.
func (r *Report) check(ctx context.Context, name string, until time.Time, run func(context.Context) (string, error)) {
	ctx, cancel := context.WithDeadline(ctx, until)
	defer cancel()
	found, err := run(ctx)
	*r = append(*r, Check{name, found, err})
}

// start returns the start of an epoch.
func (n *checker) start(e wire.EpochID) time.Time {
	params := n.Params()
	return params.Clock().Start(params.FirstLayer(e))
}

// Run checks a new network of Smeshery and go-spacemesh over some epochs with ballots, and then restarts it from a
// state.sql. dir is the directory of the network.
func Run(ctx context.Context, network *testnet.Network, dir string, epochs int) (r Report) {
	n := &checker{network, dir}
	first := n.Params().Epoch(n.Params().EffectiveGenesis() + 1)
	end := first + wire.EpochID(epochs)
	founders := n.members()

	_ = actor.Sleep(ctx, time.Until(n.start(first))) // if ctx ends, the checks fail
	before := sampleTimes(founders)
	r.check(ctx, "transactions", n.start(end-1), func(ctx context.Context) (string, error) {
		return n.transact(ctx, founders)
	})
	_ = actor.Sleep(ctx, time.Until(n.start(end-2)))
	r = append(r, Check{Name: "CPU time", Found: sampleTimes(founders).since(before).String()})
	n.checkEnd(ctx, &r, founders, end)
	if r.Passed() {
		n.checkRestart(ctx, &r, founders)
	}
	return r
}

// checkEnd checks the last two epochs before end, at whose start a new node of each kind joins.
func (n *checker) checkEnd(ctx context.Context, r *Report, founders []member, end wire.EpochID) {
	params := n.Params()
	r.check(ctx, "sync", n.start(end+2), func(ctx context.Context) (string, error) {
		took, err := n.syncNewNodes(ctx, founders)
		return took.String(), err
	})
	r.check(ctx, "export", n.start(end+2), func(ctx context.Context) (string, error) {
		return n.continueExport(ctx, founders[0])
	})
	r.check(ctx, "agreement", n.start(end+3), func(ctx context.Context) (string, error) {
		return n.agree(ctx, params.EffectiveGenesis()+1, params.FirstLayer(end)-1)
	})
	soon := time.Now().Add(time.Minute)
	r.check(ctx, "rewards", soon, func(ctx context.Context) (string, error) {
		return n.rewarded(ctx, founders, params.FirstLayer(end-2))
	})
	r.check(ctx, "messages", soon, n.validated)
	r.check(ctx, "processes", soon, func(context.Context) (string, error) { return n.uninterrupted() })
}

// syncTimes are the times in which a new node of each kind has synced.
type syncTimes struct{ smeshery, goSpacemesh time.Duration }

func (t syncTimes) String() string {
	return fmt.Sprintf("new nodes: Smeshery from go-spacemesh in %s, go-spacemesh from Smeshery in %s",
		t.smeshery.Round(time.Second), t.goSpacemesh.Round(time.Second))
}

// syncNewNodes adds a node of each kind whose only peers are of the other kind, and waits until both are synced.
func (n *checker) syncNewNodes(ctx context.Context, founders []member) (syncTimes, error) {
	var syncs actor.Group
	took := make([]time.Duration, 2)
	failures := make([]error, 2)
	for i, goSpacemesh := range []bool{false, true} {
		node := testnet.Node{GoSpacemesh: goSpacemesh}
		other := testnet.Node{GoSpacemesh: !goSpacemesh}
		for _, m := range founders {
			if m.GoSpacemesh == other.GoSpacemesh {
				node.OnlyPeers = append(node.OnlyPeers, m.Address())
			}
		}
		m, err := n.Join(ctx, node)
		failures[i] = err
		if err != nil {
			continue
		}
		since := time.Now()
		layer := n.Params().Clock().LayerAt(time.Now())
		syncs.Spawn(func() {
			failures[i] = testnet.Await(ctx, func() error { return member{m}.reached(ctx, layer) })
			took[i] = time.Since(since)
		})
	}
	syncs.Join()
	return syncTimes{smeshery: took[0], goSpacemesh: took[1]}, errors.Join(failures...)
}

// reached returns nil if the node is synced and has applied a layer.
func (m member) reached(ctx context.Context, layer wire.LayerID) error {
	if s := m.Status(ctx); !s.Synced || wire.LayerID(s.Applied) < layer {
		return fmt.Errorf("%s (%s) is %s with %d peers, synced: %t, and has applied layer %d; expected layer %d",
			m.Name, kind(m.Node), s.State, s.Peers, s.Synced, s.Applied, layer)
	}
	return nil
}

// agree waits until all nodes have applied the last layer, and compares them. Agreement on empty layers
// would prove little, so that most layers must have a block.
func (n *checker) agree(ctx context.Context, first, last wire.LayerID) (string, error) {
	for _, m := range n.members() {
		if err := testnet.Await(ctx, func() error { return m.reached(ctx, last) }); err != nil {
			return "", err
		}
	}
	c, err := n.Compare(ctx)
	switch {
	case err != nil:
		return "", err
	case len(c.Differences) > 0 || wire.LayerID(c.Layers) < last || 2*c.Blocks <= int(last-first):
		return "", fmt.Errorf("expected equal layers %d to %d, most with a block\n%s", first, last, c.Text())
	}
	return fmt.Sprintf("%d nodes have the same %d blocks, mesh hashes and state roots in layers %d to %d; "+
		"ATXs from epoch %d: %v", len(n.members()), c.Blocks, first, c.Layers, c.FirstEpoch, c.ATXs), nil
}

// uninterrupted fails if a node exited. Its counters of rejected messages would have been lost, too.
func (n *checker) uninterrupted() (string, error) {
	var failures []error
	for _, m := range n.members() {
		if exits := m.Exits.Load(); exits > 0 {
			failures = append(failures, fmt.Errorf("%s (%s) exited %d times; see %s", m.Name, kind(m.Node), exits,
				m.Process.Log))
		}
	}
	return "no node exited", errors.Join(failures...)
}
