package simulation

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/launch"
	params "github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// day and hour are numbers of layers of the default duration.
const day, hour = 288, 12

var (
	// launchDefault has epochs of two weeks, a gap of 30 hours and a window of two epochs.
	launchDefault = launch.Options{Name: "simulation", Now: time.Now}
	// The others have epochs of a day, a gap of half an epoch and a window of 14 epochs.
	launchDaily          = launch.Options{Name: "simulation", Now: time.Now, Test: true}
	launchForGoSpacemesh = launch.Options{Name: "simulation", Now: time.Now, Test: true, GoSpacemesh: true}
)

// launchedParams returns the result of `smeshery network create`, with shorter layers and cheap proofs. The gap, the
// window and the exceptions of a ballot are scaled with the epoch.
func launchedParams(t *testing.T, layers uint32, options launch.Options) params.Params {
	create := func(flags ...string) params.Params {
		cfg, _, err := config.Resolve(config.Input{Optional: true, Args: flags})
		require.NoError(t, err)
		options.Config = cfg
		created, err := launch.Create(t.Context(), filepath.Join(t.TempDir(), "network"), options)
		require.NoError(t, err)
		return created.Params
	}
	full := create()
	gap := full.Poet.CycleGap / (full.LayerDuration / time.Minute)
	return create("--layer-duration=1m", "--post-labels-per-unit=1024", fmt.Sprint("--layers-per-epoch=", layers),
		fmt.Sprint("--cycle-gap=", gap*time.Duration(layers)/time.Duration(full.LayersPerEpoch)),
		fmt.Sprint("--tortoise-window-size=", full.Tortoise.WindowSize*layers/full.LayersPerEpoch),
		fmt.Sprint("--tortoise-max-exceptions=", full.Tortoise.MaxExceptions*layers/full.LayersPerEpoch))
}

// launch starts a node with one identity for each number of units. The first two nodes have the services.
func (w *network) launch(units ...uint32) {
	w.launched = true
	w.links = links{latency: 40 * time.Millisecond, jitter: 40 * time.Millisecond}
	w.wallets = []*wallet{newWallet(1), newWallet(2)}
	for _, size := range units {
		w.addNode(0).addIdentity(size * unitWeight)
	}
	for _, i := range w.everyone {
		i.registration = registration{w.params.Epoch(w.genesis) + 1, slices.Clone(w.nodes[:len(serverHosts)])}
	}
	w.found(w.nodes)
}

// unitWeight gives the smallest network more weight than a committee has seats, as the ticks of a real PoET do.
const unitWeight = 100

func (w *network) epoch() int  { return int(w.params.LayersPerEpoch) }
func (w *network) window() int { return int(w.params.Tortoise.WindowSize) }

// running returns the nodes that are online.
func (w *network) running() []*node {
	return slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool { return !n.online() })
}

func (p *process) isSynced() bool {
	status, _ := p.status.Latest()
	return status.Synced
}

// recordFinal applies the rule of docs/concepts/assumptions.md: a layer is final once a synced node has verified it,
// unless the network is partitioned or still healing. No synced node may verify another block for it.
func (w *network) recordFinal() {
	for _, n := range w.running() {
		if !n.running.isSynced() || n.running.engine.Load() == nil {
			continue
		}
		// The results from the pending layer on may not have reached the state.
		last := min(n.verified(), n.state.ledger.last, n.running.engine.Load().TortoiseStatus().Pending-1)
		w.do(func() {
			for layer := w.genesis + 1; layer <= last; layer++ {
				applied := n.state.ledger.applied[layer].block
				if final, ok := w.finalBlock(layer); ok {
					w.check(applied == final, n, "layer %v has block %v, but %v is final", layer, applied, final)
				} else if !w.unhealed {
					w.final = append(w.final, applied)
				}
			}
		})
	}
	w.report()
}

func (w *network) finalBlock(layer wire.LayerID) (id wire.BlockID, ok bool) {
	if at := int(layer - w.genesis - 1); at < len(w.final) {
		return w.final[at], true
	}
	return id, false
}

// checkRevert fails if a synced node is about to revert a final layer.
func (p *process) checkRevert(first wire.LayerID) {
	final, isFinal := p.net.finalBlock(first)
	wasRight := isFinal && p.state.ledger.applied[first].block == final
	p.net.check(!wasRight || !p.isSynced(), p.node, "final layer %v is reverted", first)
}

// await runs the network until a condition holds for each running node, and returns the number of layers.
func (w *network) await(limit int, what string, holds func(*node) bool) int {
	for layers := 1; ; layers++ {
		w.next()
		lacking := slices.DeleteFunc(w.running(), holds)
		if len(lacking) == 0 {
			w.t.Logf("%s after %d layers", what, layers)
			return layers
		}
		if layers >= limit {
			w.fail(lacking[0], "no %s within %d layers", what, limit)
		}
	}
}

// awaitPayments waits until all nodes have executed a transaction in a new layer.
func (w *network) awaitPayments(limit int) int {
	since := w.layer
	return w.await(limit, "payments", func(n *node) bool {
		for _, layer := range n.state.ledger.results {
			if layer > since {
				return true
			}
		}
		return false
	})
}

// awaitOneLedger waits until all nodes have verified the layers so far, and have the same blocks, accounts and
// hashes.
func (w *network) awaitOneLedger(limit int) {
	since := w.layer
	w.await(limit, "single ledger", func(n *node) bool {
		first := &w.running()[0].state.ledger
		for layer := w.genesis; layer <= w.layer; layer++ {
			if n.state.ledger.applied[layer] != first.applied[layer] {
				return false
			}
		}
		return n.verified() > since && n.stalls(w.layer) == nil && w.compare(w.running()[0], n) == nil
	})
	w.do(func() { w.unhealed = false })
}

// stop crashes nodes at a random moment of the next layer, and runs that layer.
func (w *network) stop(nodes ...*node) {
	crash := func() {
		for _, n := range nodes {
			if n.online() {
				n.running.crash()
			}
		}
	}
	w.at(w.during(w.layer+1, w.rng).Add(-w.params.LayerDuration/20), crash)
	w.next()
}

// resume starts each node at a random moment of the next layer, and runs that layer.
func (w *network) resume(nodes ...*node) {
	for _, n := range nodes {
		w.at(w.during(w.layer+1, w.rng).Add(-w.params.LayerDuration/20), n.start)
	}
	w.next()
}

// outage stops nodes for some layers.
func (w *network) outage(length int, nodes ...*node) {
	w.tell("%v are down for %d layers", nodes, length)
	w.stop(nodes...)
	w.pass(length - 1)
	w.resume(nodes...)
}

// partition cuts some nodes off from the others for some layers.
func (w *network) partition(length int, side ...*node) {
	w.tell("%v are cut off for %d layers", side, length)
	move := func(part int) {
		w.divided, w.unhealed = part != 0, true
		for _, n := range side {
			n.part = part
		}
	}
	w.at(w.during(w.layer+1, w.rng).Add(-w.params.LayerDuration/20), func() { move(1) })
	w.pass(length)
	w.do(func() { move(0) })
}

// newcomer returns a node that has not started yet.
func (w *network) newcomer() (n *node) {
	w.do(func() { n = w.addNode(0) })
	return n
}

// outsider publishes an ATX of a new identity, whose node has not started yet.
func (w *network) outsider(units uint32, publish wire.EpochID) (a *activation) {
	n := w.newcomer()
	w.do(func() { a = w.running()[0].running.publishATX(n.addIdentity(units), publish) })
	return a
}

func (w *network) onlineUnits() (sum uint32) {
	for _, n := range w.running() {
		sum += n.units()
	}
	return sum
}
