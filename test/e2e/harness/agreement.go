package harness

import (
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/testnet"
)

// AwaitSameRoot waits until the named nodes have the same state root after a layer from first on in
// which coins were paid.
func (c *Testnet) AwaitSameRoot(first uint32, nodes ...string) uint32 {
	c.t.Helper()
	roots := make(map[uint32]map[string]string) // by layer and node
	var agreed uint32
	require.Eventually(c.t, func() bool {
		all, err := testnet.StatusOf(c.t.Context(), c.Dir)
		if err != nil {
			return false
		}
		for _, s := range all {
			if roots[s.Applied] == nil {
				roots[s.Applied] = make(map[string]string)
			}
			if s.State == "running" && s.Applied >= first {
				roots[s.Applied][s.Name] = s.Root
			}
		}
		var found bool
		agreed, found = layerWithSameRoot(roots, nodes)
		return found
	}, 4*time.Minute, 200*time.Millisecond)
	return agreed
}

// layerWithSameRoot finds a layer for which all nodes have reported the same root.
func layerWithSameRoot(roots map[uint32]map[string]string, nodes []string) (uint32, bool) {
	for layer, byNode := range roots {
		disagrees := func(node string) bool { return byNode[node] == "" || byNode[node] != byNode[nodes[0]] }
		if len(byNode) > 0 && !slices.ContainsFunc(nodes, disagrees) {
			return layer, true
		}
	}
	return 0, false
}

// AwaitSameHistory waits until all nodes have the same history up to a layer from first on.
func (c *Testnet) AwaitSameHistory(first uint32) (found *testnet.Comparison) {
	c.t.Helper()
	require.Eventually(c.t, func() bool {
		var err error
		found, err = testnet.ComparisonOf(c.t.Context(), c.Dir)
		return err == nil && found.Layers >= first && len(found.Differences) == 0
	}, 8*time.Minute, time.Second, "no common history up to layer %d", first)
	return found
}
