package testnet

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Comparison is what the running nodes have in common.
type Comparison struct {
	// Layers is the last one that all of them have applied, Blocks how many up to it have a
	// block.
	Layers uint32 `json:"layers"`
	Blocks int    `json:"blocks"`
	// ATXs is the number for each epoch from FirstEpoch on, without the last one: its ATXs are
	// still being published. Those before a checkpoint are left out, because nodes keep their own.
	ATXs       []uint32 `json:"atxs"`
	FirstEpoch uint32   `json:"first_epoch"`
	// Differences has the layers and epochs in which they differ.
	Differences []Difference `json:"differences"`
}

// Difference is a fact that is not the same for all nodes.
type Difference struct {
	// What is such as "layer 17" or "ATXs of epoch 3".
	What string `json:"what"`
	// Nodes has the answer of each node.
	Nodes map[string]string `json:"nodes"`
}

// pageSize is the most that nodes return at once.
const pageSize = 100

// history is what one node has applied, by layer, and its number of ATXs, by epoch.
type history struct {
	layers map[uint32]string
	blocks map[uint32]bool
	last   uint32
	atxs   []uint32
}

// Compare compares the whole history of all running nodes: the blocks, aggregated hashes and
// state roots of all layers, and the ATXs of all epochs.
func (n *Network) Compare(ctx context.Context) (*Comparison, error) {
	found := make(map[string]*history)
	params := n.Params()
	// After a restart, the comparison begins with the epoch before the restored layer, whose ATXs vote in it.
	firstEpoch := uint32(max(params.Epoch(params.Restored), 1) - 1)
	var all actor.Group
	var lock sync.Mutex
	var failures []error
	for _, m := range n.Members() {
		if !m.running() {
			continue
		}
		all.Spawn(func() {
			h, err := m.history(ctx, firstEpoch, params.LayersPerEpoch)
			lock.Lock()
			defer lock.Unlock()
			if err != nil {
				failures = append(failures, fmt.Errorf("%s: %w", m.Name, err))
				return
			}
			found[m.Name] = h
		})
	}
	all.Join()
	if len(found) < 2 && failures == nil {
		failures = append(failures, errors.New("fewer than two nodes are running"))
	}
	return comparisonOf(found, firstEpoch), errors.Join(failures...)
}

// comparisonOf compares the histories of nodes as far as all of them reach. found has them by the names of the nodes.
func comparisonOf(found map[string]*history, firstEpoch uint32) *Comparison {
	c := &Comparison{FirstEpoch: firstEpoch}
	all := slices.Collect(maps.Values(found))
	if len(all) == 0 {
		return c
	}
	c.Layers = all[0].last
	epochs := len(all[0].atxs)
	for _, h := range all {
		c.Layers = min(c.Layers, h.last)
		epochs = min(epochs, len(h.atxs))
	}
	for layer := range c.Layers + 1 {
		c.same(fmt.Sprintf("layer %d", layer), found, func(h *history) string { return h.layers[layer] })
		if slices.ContainsFunc(all, func(h *history) bool { return h.blocks[layer] }) {
			c.Blocks++
		}
	}
	for epoch := range epochs - 1 { // the ATXs of the last epoch are still being published
		count := func(h *history) string { return fmt.Sprint(h.atxs[epoch]) }
		if c.same(fmt.Sprintf("ATXs of epoch %d", int(firstEpoch)+epoch), found, count) {
			c.ATXs = append(c.ATXs, all[0].atxs[epoch])
		}
	}
	return c
}

// same records a difference unless the fact is the same for all nodes.
func (c *Comparison) same(what string, found map[string]*history, fact func(*history) string) bool {
	answers := make(map[string]string, len(found))
	values := make(map[string]bool)
	for name, h := range found {
		answers[name] = fact(h)
		values[answers[name]] = true
	}
	if len(values) > 1 {
		c.Differences = append(c.Differences, Difference{What: what, Nodes: answers})
	}
	return len(values) <= 1
}

func (m *Member) history(ctx context.Context, firstEpoch, layersPerEpoch uint32) (*history, error) {
	conn, err := m.Dial()
	if err != nil {
		return nil, err
	}
	h := &history{layers: make(map[uint32]string), blocks: make(map[uint32]bool)}
	if err := h.readLayers(ctx, pb.NewLayerServiceClient(conn)); err != nil {
		return nil, err
	}
	return h, h.countATXs(ctx, pb.NewActivationServiceClient(conn), firstEpoch, h.last/layersPerEpoch)
}

func (h *history) readLayers(ctx context.Context, from pb.LayerServiceClient) error {
	for next := uint32(0); ; {
		page, err := from.List(ctx, &pb.LayerRequest{StartLayer: next, EndLayer: math.MaxUint32, Limit: pageSize})
		if err != nil || len(page.Layers) == 0 {
			return err
		}
		for _, l := range page.Layers {
			next = l.Number + 1
			if len(l.StateHash) == 0 || l.ConsensusHash == "" {
				continue
			}
			block := "no block"
			if id := l.GetBlock().GetId(); len(bytes.Trim(id, "\x00")) > 0 {
				block = fmt.Sprintf("block %x", id)
				h.blocks[l.Number] = true
			}
			h.layers[l.Number] = fmt.Sprintf("%s, mesh %s, state %x", block, l.ConsensusHash, l.StateHash[:5])
			h.last = max(h.last, l.Number)
		}
	}
}

// countATXs counts the ATXs of the epochs from first to before, and then up to the first epoch without any.
func (h *history) countATXs(ctx context.Context, from pb.ActivationServiceClient, first, before uint32) error {
	for epoch := first; ; epoch++ {
		reply, err := from.ActivationsCount(ctx, &pb.ActivationsCountRequest{Epoch: &epoch})
		if err != nil {
			return err
		}
		if reply.Count == 0 && epoch >= max(before, 1) {
			return nil
		}
		h.atxs = append(h.atxs, reply.Count)
	}
}

// Text describes a comparison, with the first differences.
func (c *Comparison) Text() string {
	const shown = 10
	var b strings.Builder
	fmt.Fprintf(&b, "layers 0 to %d are applied by all running nodes; %d have a block\n", c.Layers, c.Blocks)
	fmt.Fprintf(&b, "ATXs by epoch, from epoch %d: %v\n", c.FirstEpoch, c.ATXs)
	if len(c.Differences) == 0 {
		b.WriteString("blocks, mesh hashes, state roots and ATXs are the same on all nodes\n")
		return b.String()
	}
	fmt.Fprintf(&b, "%d differences:\n", len(c.Differences))
	for _, d := range c.Differences[:min(shown, len(c.Differences))] {
		fmt.Fprintln(&b, d.What)
		for _, name := range slices.Sorted(maps.Keys(d.Nodes)) {
			fmt.Fprintf(&b, "  %s  %s\n", name, d.Nodes[name])
		}
	}
	return b.String()
}
