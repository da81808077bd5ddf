package syncing

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/wire"
)

// epoch has the ATXs that the node knew to be published in an epoch when a round began.
type epoch struct {
	publish wire.EpochID
	known   known
}

func (s *Syncer) readEpoch(ctx context.Context, publish wire.EpochID) (epoch, error) {
	k, err := knownOf(s.deps.Store(ctx).EpochATXs(publish))
	return epoch{publish, k}, err
}

// atxWidth is the number of peers that are asked for ATXs at once: one more than are needed.
func (s *Syncer) atxWidth() int { return max(s.cfg.ATXPeers+1, catchup.Panel) }

// atxRound returns the round for a task that fetches ATXs.
func (s *Syncer) atxRound(do task) round { return s.newRound(s.atxWidth(), &s.atxTurns, do) }

// fetchListedATXs is the task that fetches the ATXs which a peer lists for some epochs (spec 08 §8.4). It records the
// peer as a source of each past epoch that it has delivered. listed is false if the last list was empty.
func (s *Syncer) fetchListedATXs(ctx context.Context, claimed *claim, epochs []epoch) (listed bool, _ error) {
	from := claimed.from
	current := s.currentEpoch()
	if s.deps.Clock().Doubted { // the current epoch would be recorded as a past one
		return false, errClock
	}
	for len(epochs) > 0 && !claimed.isDubious() {
		lists, err := s.obtainATXs(ctx, claimed, epochs)
		if err != nil {
			return listed, err
		}
		for _, list := range lists {
			listed = !list.empty()
			s.atxTurns.recordListed(from, listed)
			if claimed.err() == nil && epochs[0].publish < current {
				s.recordSource(ctx, epochs[0].publish, from, list.isWhole())
			}
			epochs = epochs[1:]
		}
	}
	return listed, claimed.err()
}

// obtainATXs fetches the ATXs of the first epochs, and returns their lists.
func (s *Syncer) obtainATXs(ctx context.Context, c *claim, epochs []epoch) ([]*listing, error) {
	lists, err := s.listATXs(ctx, c, epochs)
	last := lists[len(lists)-1]
	defer last.close()
	if err != nil {
		return lists, err
	}
	if err := s.obtain(ctx, c, interleave(lists)); err != nil {
		return lists, err
	}
	return lists, s.obtainOverflow(ctx, c, last)
}

// listATXs reads a peer's lists of as many epochs as there is room for, and at least one. Only the last can have
// an overflow. After an error, that is the list that failed.
func (s *Syncer) listATXs(ctx context.Context, c *claim, epochs []epoch) (lists []*listing, _ error) {
	for room := maxUnknown; room > 0 && len(lists) < len(epochs); {
		e := epochs[len(lists)]
		list := s.newListing(c.from, e.known, room)
		if err := s.deps.Peers.EpochATXs(ctx, c.from, e.publish, list.add); err != nil {
			return append(lists, list), fmt.Errorf("list ATXs of epoch %s: %w", e.publish, err)
		}
		s.recordLength(e.publish, c.from, list.length)
		c.stored.Add(int64(min(list.matched, list.known.count))) // known ATXs count as delivered
		lists = append(lists, list)
		room -= len(list.unknown)
	}
	return lists, nil
}

// interleave orders the unknown ATXs by epoch, but puts the sample of each epoch before the rest of the previous one.
// The PoET proofs that the sample brings are then stored before the other ATXs of its epoch need them.
func interleave(lists []*listing) []wire.Hash32 {
	if len(lists) == 1 {
		return lists[0].sorted()
	}
	var parts [][]wire.Hash32
	var rest []wire.Hash32 // what is left of the epoch before
	for _, list := range lists {
		unknown := list.sorted()
		first := min(len(unknown), sampleSize)
		parts = append(parts, unknown[:first], rest)
		rest = unknown[first:]
	}
	parts = append(parts, rest)
	return slices.Concat(parts...)
}

// followATXs completes the ATXs of the current epoch while they are published, and before that the ATXs of the last
// epoch, until ctx ends (spec 08 §8.3 step 2). The first lists after a start are left to the survey.
func (s *Syncer) followATXs(ctx context.Context) {
	_, begin := s.followedEpoch(s.current())
	pause := min(s.cfg.ATXInterval, s.cfg.Network.Clock().Until(s.deps.Now(), begin))
	pace := listPace{configured: s.cfg.ATXInterval, layer: s.cfg.Network.LayerDuration}
	failures := 0
	for actor.Sleep(ctx, pause) == nil {
		publish, next := s.followedEpoch(s.current())
		err := s.followEpoch(ctx, publish, &pace.fetched)
		pause = pace.next()
		if err != nil && ctx.Err() == nil {
			s.deps.Log.Debug("fetching ATXs failed; retrying", telemetry.KeyEpoch, publish, telemetry.KeyErr, err)
			failures++
			pause = min(s.cfg.ATXInterval, s.relistAfter(failures))
		} else {
			failures = 0
		}
		pause = min(withJitter(pause), s.cfg.Network.Clock().Until(s.deps.Now(), next))
	}
}

// listPace chooses the pauses between the lists of the followed epoch. They only repair what gossip has lost. So while
// they bring nothing, a configured interval that is shorter than a layer doubles up to that length
// (docs/design/services.md). That also leaves the lists of a peer to new nodes: go-spacemesh serves one in a second to
// all its peers together.
type listPace struct {
	configured, layer time.Duration
	// fetched is set when a list has brought an ATX.
	fetched atomic.Bool
	// rounds is the number of rounds since a list last brought an ATX.
	rounds int
}

// next returns the pause after a round.
func (p *listPace) next() time.Duration {
	if p.fetched.Swap(false) {
		p.rounds = 0
	}
	p.rounds++
	return actor.Backoff{Initial: p.configured, Max: max(p.layer, p.configured)}.Longest(p.rounds)
}

// relistAfter returns the pause after some failed rounds in a row. A round receives hundreds of MB, so that the
// pause doubles from a sixteenth of Config.ATXInterval to the whole.
func (s *Syncer) relistAfter(failures int) time.Duration {
	return max(s.cfg.Interval, s.cfg.ATXInterval>>max(5-failures, 0))
}

// followEpoch runs a round for an epoch. Its tasks set fetched when they store an ATX, also after the round.
func (s *Syncer) followEpoch(ctx context.Context, publish wire.EpochID, fetched *atomic.Bool) error {
	if publish == 0 {
		return nil
	}
	e, err := s.readEpoch(ctx, publish)
	if err != nil {
		return err
	}
	return s.runRound(ctx, s.atxRound(func(ctx context.Context, from peer.ID) (bool, error) {
		return s.fetchListedATXs(ctx, &claim{from: from, kind: wire.HintATX, fetched: fetched}, []epoch{e})
	}))
}

// followedEpoch returns the epoch whose ATXs are followed in a layer, and the layer in which the next
// epoch's are.
func (s *Syncer) followedEpoch(layer wire.LayerID) (publish wire.EpochID, next wire.LayerID) {
	params := &s.cfg.Network
	publish = params.Epoch(layer)
	offset := wire.LayerID(float64(params.LayersPerEpoch)*s.cfg.EpochEndFraction) + 1
	if begin := params.FirstLayer(publish) + offset; layer < begin {
		return max(publish, 1) - 1, begin
	}
	return publish, params.FirstLayer(publish+1) + offset
}
