package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/bench/history"
)

// player plays the network's part in each layer. Its votes follow the blocks that the node has made, because those
// also reward the node's proposals.
type player struct {
	*session
	network *history.Network
	// finish returns after the current layer; no further one is played.
	finish func()
	// foreign has the next light identities that propose name a new active set.
	foreign atomic.Bool

	// mu also guards the run's plan while the player runs.
	mu     sync.Mutex
	layers []layer
}

// layer has what was observed in a layer.
type layer struct {
	id    wire.LayerID
	start time.Time
	// cpuTime has the CPU times of all children at the start.
	cpuTime cpuTimes
	// published is when the network sent its proposals.
	published time.Time
	// set is the new active set that ballot names, if any.
	set    *history.Set
	ballot wire.BallotID
	// proposals is the number in hare's set.
	proposals int
	block     wire.BlockID
	// done is set when the node has made the block, or the next one has begun.
	done bool
}

func (l *layer) hasBlock() bool { return !wire.IsZero(l.block) }

var errUsedUp = errors.New("all live layers of this history were played; generate a new one")

func startPlayer(ctx context.Context, s *session) *player {
	p := &player{session: s, network: s.run.history.NewNetwork()}
	group, playing := actor.NewGroup(ctx)
	p.finish = group.Stop
	group.Spawn(func() {
		for next := s.run.plan.Played + 1; playing.Err() == nil; next++ {
			if err := actor.Safely(func() error { return p.next(ctx, playing, next) }); err != nil {
				s.fail(fmt.Errorf("layer %d: %w", next, err))
			}
		}
	})
	return p
}

// played returns the layers of the session so far.
func (p *player) played() []layer {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.layers)
}

func (p *player) record(l layer) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.layers = append(slices.DeleteFunc(p.layers, func(old layer) bool { return old.id == l.id }), l)
}

// change changes and saves the plan.
func (p *player) change(f func(*plan)) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	f(p.run.plan)
	return p.run.plan.save(p.run.Dir)
}

// documentLead is the number of layers before the epoch's change from which on its beacon is available in any case.
const documentLead = 3

// next plays a layer, unless waiting ends before it begins.
func (p *player) next(ctx, waiting context.Context, id wire.LayerID) error {
	if id > p.run.history.End() {
		return errUsedUp
	}
	// A player that is late must not stay late: hare would fail in all further layers.
	if start := p.params.Clock().Start(id); time.Since(start) > p.params.Hare3.PreroundDelay {
		p.run.Progress("layer %d: skipped, and counted as missed, because the machine is too busy for the peer", id)
		p.record(layer{id: id, start: start, cpuTime: readCPUTimes(), done: true})
		return p.change(func(plan *plan) { plan.Played = id })
	}
	committees, err := p.run.history.Committees(id) // while the node is idle
	layerHasBegun := err == nil && actor.Sleep(waiting, time.Until(p.params.Clock().Start(id))) == nil &&
		waiting.Err() == nil
	if layerHasBegun {
		err = p.play(ctx, id, committees)
	}
	return err
}

func (p *player) play(ctx context.Context, id wire.LayerID, committees *history.Committees) error {
	h := p.run.history
	if next := h.Current() + 1; id+documentLead >= p.params.FirstLayer(next) {
		p.documents.publish(next)
	}
	l := layer{id: id, start: p.params.Clock().Start(id), cpuTime: readCPUTimes()}
	ids, err := p.propose(ctx, &l)
	if err != nil {
		return err
	}
	p.record(l)
	// Hare accepts messages before their rounds. By now the node has published its proposals.
	if err := actor.Sleep(ctx, time.Until(l.start.Add(p.params.Hare3.PreroundDelay/2))); err != nil {
		return err
	}
	for _, a := range p.peer.arrivals(id) {
		ids = append(ids, a.id)
	}
	p.peer.publish(contract.TopicHare3, committees.Hare(ids))
	l.block, err = p.awaitBlock(ctx, id)
	if l.hasBlock() {
		p.peer.publish(contract.TopicCertify, committees.Certify(l.block))
	}
	l.proposals = len(ids)
	l.done = true
	p.record(l)
	p.run.Progress("layer %d: %d proposals, block: %t", id, l.proposals, l.hasBlock())
	return err
}

// propose publishes the proposals of a layer, and returns their ids.
func (p *player) propose(ctx context.Context, l *layer) ([]wire.ProposalID, error) {
	h := p.run.history
	if err := p.change(func(plan *plan) { plan.Played = l.id }); err != nil {
		return nil, err
	}
	if epoch := p.params.Epoch(l.id); p.foreign.Load() {
		l.set = h.Set(epoch, len(h.Sets(epoch))+int(l.id-h.Last()))
	}
	mesh, err := p.readMesh(ctx, l.id-1)
	if err != nil {
		return nil, err
	}
	proposals, err := p.network.Proposals(l.id, mesh, l.set)
	if err != nil {
		return nil, err
	}
	namesTheSet := l.set != nil && len(proposals) > 0 && proposals[0].EpochData != nil &&
		proposals[0].EpochData.ActiveSetHash == l.set.Hash
	if namesTheSet {
		l.ballot = proposals[0].Ballot.ID()
		p.foreign.Store(false)
	}
	l.published = time.Now()
	p.peer.propose(proposals, l.set)
	return slicesx.Map(proposals, func(p **wire.Proposal) wire.ProposalID { return (*p).ID() }), nil
}

// readMesh returns the node's blocks up to a layer. It applies them later if hare has failed in an earlier layer.
func (p *player) readMesh(ctx context.Context, last wire.LayerID) (history.Mesh, error) {
	mesh := history.Mesh{Blocks: make(map[wire.LayerID]wire.BlockID), Applied: p.run.history.Last()}
	blocks, err := state.BlocksBetween(ctx, p.run.db, mesh.Applied+1, last)
	if err != nil {
		return mesh, err
	}
	for i := range blocks {
		mesh.Blocks[blocks[i].Layer] = blocks[i].ID
	}
	applied, err := state.AppliedBetween(ctx, p.run.db, mesh.Applied+1, last)
	for _, a := range applied {
		mesh.Blocks[a.Layer] = a.Block
		mesh.Applied = max(mesh.Applied, a.Layer)
	}
	return mesh, err
}

// awaitBlock returns the block that the node makes before the layer ends; zero if there is none.
func (p *player) awaitBlock(ctx context.Context, id wire.LayerID) (block wire.BlockID, _ error) {
	const rounds = 6 // until the earliest result
	hare := &p.params.Hare3
	clock := p.params.Clock()
	due := clock.Start(id).Add(hare.PreroundDelay + rounds*hare.RoundDuration)
	if err := actor.Sleep(ctx, time.Until(due)); err != nil {
		return block, err
	}
	err := poll(ctx, func() (bool, error) {
		blocks, err := state.BlocksBetween(ctx, p.run.db, id, id)
		if len(blocks) > 0 {
			block = blocks[0].ID
		}
		return len(blocks) > 0 || time.Until(clock.Start(id+1)) < pollInterval, err
	})
	return block, err
}

// awaitLayers returns the first layers from one on, when they are done.
func (s *session) awaitLayers(ctx context.Context, from wire.LayerID, count int) (layers []layer, _ error) {
	err := s.await(ctx, fmt.Sprintf("layer %d", from+wire.LayerID(count-1)), func() (bool, error) {
		layers = slices.DeleteFunc(s.player.played(), func(l layer) bool { return l.id < from || !l.done })
		return len(layers) >= count, nil
	})
	return layers[:min(count, len(layers))], err
}

func (s *session) currentLayer() wire.LayerID { return s.params.Clock().LayerAt(time.Now()) }

// missed returns the number of layers in which the node made no block.
func missed(layers []layer) (n int) {
	for i := range layers {
		if !layers[i].hasBlock() {
			n++
		}
	}
	return n
}
