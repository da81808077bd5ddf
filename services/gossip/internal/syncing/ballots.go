package syncing

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxLists is the number of layers whose lists are requested from a peer at a time.
const maxLists = 16

// window has what peers list for some layers.
type window struct {
	span
	mu    sync.Mutex
	lists map[peer.ID]*ballotLists
}

// ballotLists has the ballots that one peer lists for each layer of a span.
type ballotLists struct {
	done   chan struct{} // closed when the other fields are set
	layers [][]wire.Hash32
	err    error
}

// listWindow lists the next layers after one, at most to end (spec 08 §8.5). The lists of slow peers arrive later.
func (s *Syncer) listWindow(ctx context.Context, after, end wire.LayerID) (*window, error) {
	w := &window{span: spanOf(after, end), lists: make(map[peer.ID]*ballotLists)}
	list := func(ctx context.Context, from peer.ID) (bool, error) {
		l := &ballotLists{done: make(chan struct{})}
		defer close(l.done)
		w.mu.Lock()
		w.lists[from] = l
		w.mu.Unlock()
		l.layers, l.err = s.listBallots(ctx, from, w.span)
		s.listTurns.stock(from, hasBallots(l.layers))
		return l.listed(), l.err
	}
	if err := s.gather(ctx, s.newRound(peer.RedundantPeers, &s.listTurns, list)); err != nil {
		return nil, fmt.Errorf("list ballots of %s: %w", w.span, err)
	}
	return w, nil
}

// listed reports whether the peer has ballots in the last layers, which one that is still syncing them does not.
func (l *ballotLists) listed() bool {
	const last = 4
	return hasBallots(l.layers[max(len(l.layers)-last, 0):])
}

func hasBallots(layers [][]wire.Hash32) bool {
	return slices.ContainsFunc(layers, func(ids []wire.Hash32) bool { return len(ids) > 0 })
}

// listBallots returns what a peer lists for each layer. After an error it requests no further layers.
func (s *Syncer) listBallots(ctx context.Context, from peer.ID, layers span) ([][]wire.Hash32, error) {
	lists := make([][]wire.Hash32, layers.last-layers.after)
	requests, sound := actor.NewGroup(ctx)
	requests.SetLimit(maxLists)
	for i := range lists {
		requests.Go(func() error {
			if sound.Err() != nil {
				return context.Cause(sound)
			}
			ids, err := s.deps.Peers.LayerBallots(ctx, from, layers.after+1+wire.LayerID(i))
			lists[i] = store.Column(ids, func(id *wire.BallotID) wire.Hash32 { return wire.Pad32(*id) })
			return err
		})
	}
	if err := requests.Wait(); err != nil {
		return nil, err
	}
	return lists, nil
}

// fill fetches the ballots of a window. Those that several peers list exist, and are fetched together. Each of the
// others is the task of the peer that lists it.
func (s *Syncer) fill(ctx context.Context, w *window) error {
	w.mu.Lock()
	lists := maps.Clone(w.lists)
	w.mu.Unlock()
	agreed, holders := tally(lists, int(w.last-w.after))
	if err := s.fetchAgreed(ctx, agreed, holders); err != nil {
		return fmt.Errorf("fetch ballots of %s: %w", w.span, err)
	}
	rest := func(ctx context.Context, from peer.ID) (bool, error) {
		l := lists[from]
		<-l.done
		if l.err != nil {
			return false, l.err
		}
		s.ballotTurns.stock(from, hasBallots(l.layers))
		return l.listed(), s.takeBallots(ctx, from, slices.DeleteFunc(slices.Concat(l.layers...),
			func(id wire.Hash32) bool { return len(holders[id]) > 0 }))
	}
	peers := slices.Sorted(maps.Keys(lists))
	if err := s.gather(ctx, round{peers: peers, width: len(peers), turns: &s.ballotTurns, task: rest}); err != nil {
		return fmt.Errorf("fetch ballots of %s: %w", w.span, err)
	}
	return nil
}

// tally returns the ballots that are in enough of the lists that have arrived, by layer, and the peers of each.
func tally(lists map[peer.ID]*ballotLists, layers int) (agreed []wire.Hash32, holders map[wire.Hash32][]peer.ID) {
	arrived := make(map[peer.ID]*ballotLists)
	pending := 0
	for from, l := range lists {
		select {
		case <-l.done:
			if l.err == nil {
				arrived[from] = l
			}
		default:
			pending++
		}
	}
	required := catchup.Required(len(arrived) + pending)
	holders = make(map[wire.Hash32][]peer.ID)
	byLayer := make([][]wire.Hash32, layers)
	for from, l := range arrived {
		for i, ids := range l.layers {
			for _, id := range ids {
				if slices.Contains(holders[id], from) {
					continue
				}
				if holders[id] = append(holders[id], from); len(holders[id]) == required {
					byLayer[i] = append(byLayer[i], id)
				}
			}
		}
	}
	maps.DeleteFunc(holders, func(_ wire.Hash32, peers []peer.ID) bool { return len(peers) < required })
	return slices.Concat(byLayer...), holders
}

// fetchAgreed fetches the ballots that the node lacks of some that exist. One that consensus refuses is left out.
// One that is not available is deleted from holders, and so becomes the task of each: they may have invented it.
func (s *Syncer) fetchAgreed(ctx context.Context, agreed []wire.Hash32, holders map[wire.Hash32][]peer.ID) error {
	c := &claim{kind: wire.HintBallot}
	failed, err := s.fetchChain(ctx, c, agreed, func(id wire.Hash32) []peer.ID { return holders[id] })
	for _, id := range failed {
		delete(holders, id)
	}
	if good, refused := c.good.Load(), c.refused.Load(); good+refused > 0 {
		s.deps.Log.Info("missed ballots fetched", "count", good, "refused", refused)
	}
	return err
}

// fetchChain fetches ballots in order until the claim is dubious, and returns those that it did not get. It downloads
// one part while consensus validates the one before.
func (s *Syncer) fetchChain(
	ctx context.Context, c *claim, ids []wire.Hash32, holders func(wire.Hash32) []peer.ID,
) ([]wire.Hash32, error) {
	var failed []wire.Hash32
	var submitting actor.Group
	defer submitting.Join()
	for len(ids) > 0 && !c.dubious() {
		part := ids[:min(len(ids), contract.MaxChainBallots)]
		lacking, err := s.lacking(ctx, wire.HintBallot, part)
		if err != nil {
			return nil, err
		}
		if c.from != "" { // the stored ones count as delivered
			c.good.Add(int64(len(part) - len(lacking)))
		}
		submit := s.deps.Peers.FetchBallots(ctx, lacking, holders)
		submitting.Join()
		if c.dubious() {
			break
		}
		ids = ids[len(part):]
		submitting.Spawn(func() {
			outcomes := submit()
			c.count(outcomes)
			for i, outcome := range outcomes {
				if outcome == contract.FetchFailed {
					failed = append(failed, lacking[i])
				}
			}
		})
	}
	submitting.Join()
	c.failed.Add(int64(len(ids)))
	return append(failed, ids...), context.Cause(ctx)
}

// takeBallots fetches the ballots that the node lacks of some that one peer lists.
func (s *Syncer) takeBallots(ctx context.Context, from peer.ID, ids []wire.Hash32) error {
	c := &claim{from: from, kind: wire.HintBallot}
	first := min(len(ids), sample)
	for _, part := range [][]wire.Hash32{ids[:first], ids[first:]} {
		if _, err := s.fetchChain(ctx, c, part, func(wire.Hash32) []peer.ID { return []peer.ID{from} }); err != nil {
			return err
		}
	}
	if len(ids) > 0 {
		s.deps.Log.Debug("ballots of one peer checked", telemetry.KeyPeer, from, "count", len(ids))
	}
	return c.err()
}
