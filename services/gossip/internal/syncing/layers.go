package syncing

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// ahead is the number of layers that are fetched, and then processed, together.
	ahead = 64
	// maxLists is the number of layers whose lists are requested at a time.
	maxLists = 32
)

// completeLayers fetches the ballots of all layers before the current one. While some layers are
// fetched, those after them are listed and those before them are processed, so that consensus does not
// have the ballots of years in memory.
func (s *Syncer) completeLayers(ctx context.Context, p *catchup.Progress) error {
	listed, end := gap{last: s.complete}, max(p.Current, 1)-1
	for {
		var next gap
		var stages actor.Group
		stages.Go(func() (err error) {
			next, err = s.findGap(ctx, listed.last, end, s.bestPeers)
			return err
		})
		stages.Go(func() error { return s.fill(ctx, listed) })
		processed := s.process(ctx, p)
		err := errors.Join(stages.Wait(), processed)
		if ctx.Err() != nil || next.last == s.complete {
			return err
		}
		if s.complete, listed = listed.last, next; err != nil {
			return err
		}
	}
}

func (s *Syncer) bestPeers() []peer.ID { return s.deps.Peers.Best(peer.RedundantPeers) }

// review fetches the ballots that a participating node lacks in layers that votes do not decide.
func (s *Syncer) review(ctx context.Context, p catchup.Progress) error {
	if !s.Status().Synced {
		return nil
	}
	after, last := s.undecided.Next(p)
	return s.completeAgain(ctx, after, last, s.bestPeers)
}

// completeAgain fetches further ballots of complete layers. It fails only if ctx ends.
func (s *Syncer) completeAgain(ctx context.Context, after, last wire.LayerID, peers func() []peer.ID) error {
	for after < last {
		g, err := s.findGap(ctx, after, last, peers)
		if err != nil {
			s.deps.Log.Debug("listing ballots failed", telemetry.KeyErr, err)
		}
		if err := s.fill(ctx, g); err != nil {
			return err
		}
		after = g.last
	}
	return nil
}

// holders has the peers that list each ballot.
type holders = map[wire.BallotID][]peer.ID

// gap has the ballots that peers list and the node lacks in some layers, ordered by layer.
type gap struct {
	last    wire.LayerID
	ballots []wire.BallotID
	holders holders
}

// findGap lists the next layers after one, at most to end (spec 08 §8.5). After an error the gap
// has the ballots of the other layers.
func (s *Syncer) findGap(ctx context.Context, after, end wire.LayerID, peers func() []peer.ID) (gap, error) {
	g := gap{last: max(after, min(after+ahead, end)), holders: make(holders)}
	missing := make([]holders, g.last-after)
	var lists actor.Group
	lists.SetLimit(maxLists)
	for i := range missing {
		lists.Go(func() (err error) {
			missing[i], err = s.missingBallots(ctx, after+1+wire.LayerID(i), peers())
			return err
		})
	}
	err := lists.Wait()
	for _, layer := range missing {
		g.ballots = slices.AppendSeq(g.ballots, maps.Keys(layer))
		maps.Copy(g.holders, layer)
	}
	return g, err
}

func (s *Syncer) missingBallots(ctx context.Context, layer wire.LayerID, peers []peer.ID) (holders, error) {
	missing, err := s.listBallots(ctx, layer, peers)
	if err != nil || len(missing) == 0 {
		return nil, err
	}
	stored, err := s.deps.Store(ctx).Ballots(layer)
	for _, id := range stored {
		delete(missing, id)
	}
	return missing, err
}

// fill fetches the ballots of a gap. Those that no peer provides are left out: a peer could list ballots
// that do not exist. Ballots that refer to them request them again.
func (s *Syncer) fill(ctx context.Context, g gap) error {
	if len(g.ballots) > 0 {
		failed := s.deps.Peers.FetchBallots(ctx, g.ballots, g.holders)
		s.deps.Log.Info("missed ballots fetched", telemetry.KeyLayer, g.last, "count", len(g.ballots), "failed", failed)
	}
	return ctx.Err()
}

// listBallots joins the lists of peers. It fails if no peer lists a ballot and most of
// them did not reply.
func (s *Syncer) listBallots(ctx context.Context, layer wire.LayerID, peers []peer.ID) (holders, error) {
	ballots := make(holders)
	var failures []error
	each(peers, func(id peer.ID, lock *sync.Mutex) {
		ids, err := s.deps.Peers.LayerBallots(ctx, id, layer)
		lock.Lock()
		defer lock.Unlock()
		if err != nil {
			failures = append(failures, err)
		}
		for _, ballot := range ids {
			ballots[ballot] = append(ballots[ballot], id)
		}
	})
	switch {
	case len(peers) == 0:
		return nil, errNoPeers
	case len(ballots) == 0 && 2*len(failures) > len(peers):
		return nil, fmt.Errorf("list ballots of layer %s: %w", layer, errors.Join(failures...))
	}
	return ballots, nil
}

// each calls f concurrently for all peers, with a lock for its results.
func each(peers []peer.ID, f func(peer.ID, *sync.Mutex)) {
	var calls actor.Group
	var lock sync.Mutex
	for _, id := range peers {
		calls.Spawn(func() { f(id, &lock) })
	}
	calls.Join()
}
