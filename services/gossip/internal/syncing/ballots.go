package syncing

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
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
		s.listTurns.recordListed(from, hasBallots(l.layers))
		return l.hasRecentBallots(), l.err
	}
	if err := s.runRound(ctx, s.newRound(peer.RedundantPeers, &s.listTurns, list)); err != nil {
		return nil, fmt.Errorf("list ballots of %s: %w", w.span, err)
	}
	return w, nil
}

// hasRecentBallots reports whether the peer has ballots in the last layers, which one that is still syncing them does
// not.
func (l *ballotLists) hasRecentBallots() bool {
	const last = 4
	return hasBallots(l.layers[max(len(l.layers)-last, 0):])
}

func hasBallots(layers [][]wire.Hash32) bool {
	return slices.ContainsFunc(layers, func(ids []wire.Hash32) bool { return len(ids) > 0 })
}

// listBallots returns what a peer lists for each layer. After an error it requests no further layers.
func (s *Syncer) listBallots(ctx context.Context, from peer.ID, layers span) ([][]wire.Hash32, error) {
	lists := make([][]wire.Hash32, layers.last-layers.after)
	requests, untilError := actor.NewGroup(ctx)
	requests.SetLimit(maxLists)
	for i := range lists {
		requests.Go(func() error {
			if untilError.Err() != nil {
				return context.Cause(untilError)
			}
			ids, err := s.deps.Peers.LayerBallots(ctx, from, layers.after+1+wire.LayerID(i))
			lists[i] = slicesx.Map(ids, func(id *wire.BallotID) wire.Hash32 { return wire.Pad32(*id) })
			return err
		})
	}
	if err := requests.Wait(); err != nil {
		return nil, err
	}
	return lists, nil
}

// fetchWindow fetches the ballots of a window. Those that several peers list exist, and are fetched together. Each of
// the others is the task of the peer that lists it.
func (s *Syncer) fetchWindow(ctx context.Context, w *window) error {
	w.mu.Lock()
	lists := maps.Clone(w.lists)
	w.mu.Unlock()
	agreed, holders := agreedBallots(lists, int(w.last-w.after))
	if err := s.fetchAgreed(ctx, agreed, holders); err != nil {
		return fmt.Errorf("fetch ballots of %s: %w", w.span, err)
	}
	rest := func(ctx context.Context, from peer.ID) (bool, error) {
		ofPeer := lists[from]
		<-ofPeer.done
		if ofPeer.err != nil {
			return false, ofPeer.err
		}
		s.ballotTurns.recordListed(from, hasBallots(ofPeer.layers))
		isAgreed := func(id wire.Hash32) bool { return len(holders[id]) > 0 }
		others := slices.DeleteFunc(slices.Concat(ofPeer.layers...), isAgreed)
		return ofPeer.hasRecentBallots(), s.fetchListedBallots(ctx, from, others)
	}
	peers := slices.Sorted(maps.Keys(lists))
	if err := s.runRound(ctx, round{peers: peers, width: len(peers), turns: &s.ballotTurns, task: rest}); err != nil {
		return fmt.Errorf("fetch ballots of %s: %w", w.span, err)
	}
	return nil
}

// agreedBallots returns the ballots that are in enough of the lists that have arrived, by layer, and the peers of each.
func agreedBallots(
	lists map[peer.ID]*ballotLists, layers int,
) (agreed []wire.Hash32, holders map[wire.Hash32][]peer.ID) {
	arrived, pending := arrivedLists(lists)
	required := catchup.Required(len(arrived) + pending)
	holders = make(map[wire.Hash32][]peer.ID)
	byLayer := make([][]wire.Hash32, layers)
	for from, listed := range arrived {
		for layer, ids := range listed.layers {
			for _, id := range ids {
				if slices.Contains(holders[id], from) {
					continue // a peer counts once, however often it lists a ballot
				}
				holders[id] = append(holders[id], from)
				if len(holders[id]) == required {
					byLayer[layer] = append(byLayer[layer], id)
				}
			}
		}
	}
	maps.DeleteFunc(holders, func(_ wire.Hash32, peers []peer.ID) bool { return len(peers) < required })
	return slices.Concat(byLayer...), holders
}

// arrivedLists returns the lists that have arrived without an error, and the number of peers that are still listing.
func arrivedLists(lists map[peer.ID]*ballotLists) (arrived map[peer.ID]*ballotLists, pending int) {
	arrived = make(map[peer.ID]*ballotLists)
	for from, listed := range lists {
		select {
		case <-listed.done:
			if listed.err == nil {
				arrived[from] = listed
			}
		default:
			pending++
		}
	}
	return arrived, pending
}

// fetchAgreed fetches the ballots that several peers list, as far as the node lacks them. One that consensus refuses is
// left out. One that is not available is deleted from holders, and so becomes the task of each: they may have invented
// it.
func (s *Syncer) fetchAgreed(ctx context.Context, agreed []wire.Hash32, holders map[wire.Hash32][]peer.ID) error {
	c := &claim{kind: wire.HintBallot}
	failed, err := s.fetchChain(ctx, c, agreed, func(id wire.Hash32) []peer.ID { return holders[id] })
	for _, id := range failed {
		delete(holders, id)
	}
	if good, refused := c.stored.Load(), c.refused.Load(); good+refused > 0 {
		s.deps.Log.Info("missed ballots fetched", "count", good, "refused", refused)
	}
	return err
}

// fetchChain fetches ballots in order until the claim is dubious, and returns those that it did not get. It downloads
// one part while consensus validates the one before.
func (s *Syncer) fetchChain(
	ctx context.Context, claimed *claim, ids []wire.Hash32, holders func(wire.Hash32) []peer.ID,
) ([]wire.Hash32, error) {
	var failed []wire.Hash32
	var submitting actor.Group
	defer submitting.Join()
	for len(ids) > 0 && !claimed.isDubious() {
		part := ids[:min(len(ids), contract.MaxChainBallots)]
		lacking, err := s.lacking(ctx, wire.HintBallot, part)
		if err != nil {
			return nil, err
		}
		if claimed.from != "" { // the stored ones count as delivered
			claimed.stored.Add(int64(len(part) - len(lacking)))
		}
		submit := s.deps.Peers.FetchBallots(ctx, lacking, holders)
		submitting.Join()
		if claimed.isDubious() {
			break
		}
		ids = ids[len(part):]
		submitting.Spawn(func() {
			outcomes := submit()
			claimed.count(outcomes)
			for i, outcome := range outcomes {
				if outcome == contract.FetchFailed {
					failed = append(failed, lacking[i])
				}
			}
		})
	}
	submitting.Join()
	claimed.failed.Add(int64(len(ids)))
	return append(failed, ids...), context.Cause(ctx)
}

// fetchListedBallots fetches the ballots that one peer lists, as far as the node lacks them. A sample goes first, so
// that a false list costs little.
func (s *Syncer) fetchListedBallots(ctx context.Context, from peer.ID, ids []wire.Hash32) error {
	c := &claim{from: from, kind: wire.HintBallot}
	first := min(len(ids), sampleSize)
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
