package differential_test

import (
	"fmt"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// fact returns one word of a node's verdict.
type fact func(*node) string

func (c *trial) verdict(n *node) string {
	return strings.Join(many(len(c.facts), func(i int) string { return c.facts[i](n) }), " ")
}

// whether notes if something has been seen to hold. It need not last, because nodes forget proposals.
func (c *trial) whether(label string, holds func(*node) bool) {
	held := make(map[*node]bool)
	c.facts = append(c.facts, func(n *node) string {
		if held[n] = held[n] || holds(n); held[n] {
			return "+" + label
		}
		return "-" + label
	})
}

func (c *trial) relayed(label string, messages ...wire.Hash32) {
	c.whether(label, func(n *node) bool {
		return !slices.ContainsFunc(messages, func(id wire.Hash32) bool { return !c.observer.has(n.id, id) })
	})
}

func (c *trial) disconnected() {
	c.whether("disconnected", func(n *node) bool { return !c.sender.IsConnected(n.id) })
}

func (c *trial) serves(hint wire.Hint, hashes ...wire.Hash32) func(*node) bool {
	return func(n *node) bool {
		found, err := c.observer.Fetch(n.id, hint, hashes...)
		require.NoError(c.t, err, n.name)
		return len(found) == len(hashes)
	}
}

func (c *trial) stored(label string, hint wire.Hint, hashes ...wire.Hash32) {
	c.t.Logf("%s is %x, in layer %d", label, hashes[0][:], c.now())
	c.whether(label, c.serves(hint, hashes...))
}

func (c *trial) malicious(s *smesher) { c.stored("malicious", wire.HintMalfeasance, wire.Hash32(s.id)) }

// activation returns the numbers of an ATX. It asks the API, because a pruned node does not serve old ATXs.
func (c *trial) activation(n *node, id wire.ATXID) (numbers string, ok bool) {
	var list struct {
		Activations []struct{ Weight, Height harness.Number }
	}
	require.NoError(c.t, n.call("ActivationService/List", section{"id": [][]byte{id[:]}, "limit": 1}, &list), n.name)
	if len(list.Activations) == 0 {
		return "-atx", false
	}
	return fmt.Sprintf("+atx weight=%d height=%d", list.Activations[0].Weight, list.Activations[0].Height), true
}

func (c *trial) weighed(id wire.ATXID) {
	c.t.Logf("atx is %x", id[:])
	c.facts = append(c.facts, func(n *node) string {
		numbers, _ := c.activation(n, id)
		return numbers
	})
}

func (c *trial) awaitATX(id wire.ATXID) {
	c.until(patience, func(n *node) bool {
		_, ok := c.activation(n, id)
		return ok
	})
}

// chosen notes whether a node puts a proposal into its own preround message.
func (c *trial) chosen(b *ballot) {
	what := choice{b.Layer, b.Proposal.ID()}
	if c.drafts {
		what.id = b.compactID()
	}
	c.whether("chosen", func(n *node) bool { return c.observer.has(n.smesher.id, what) })
}

func (c *trial) applies(l wire.LayerID) func(*node) bool {
	return func(n *node) bool { return n.status().AppliedLayer >= l }
}

// root notes the state root of a layer. It covers only the accounts that the layer has changed.
func (c *trial) root(l wire.LayerID) {
	c.until(patience, c.applies(l))
	c.facts = append(c.facts, func(n *node) string {
		layers, err := n.layers(l, l)
		require.NoError(c.t, err, n.name)
		if len(layers) == 0 || !layers[0].HasBlock() {
			return "-applied"
		}
		return fmt.Sprintf("+applied root=%.5x", layers[0].StateHash)
	})
}
