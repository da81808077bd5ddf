package smeshing

import (
	"context"
	"fmt"
	"maps"
	"math"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/shared"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

// search finds the ATX to build on, once for all identities of this process: callers with the same
// key share a search.
type search struct {
	mu      sync.Mutex
	results map[searchKey]*shared.Value[*atx.Candidate]
}

// searchKey is the newest publish epoch to search, and the purpose: a positioning ATX, or a
// commitment ATX for new data, for which no identity's ATXs are trusted. Each phase has its own search,
// because a later one can build on ATXs that an earlier one has not seen.
type searchKey struct {
	limit      wire.EpochID
	phase      time.Duration
	commitment bool
}

// find returns the best candidate, or nil for the golden ATX. A failed search is not cached. One
// that ran out of time is, because there is no time for another.
func (s *search) find(
	ctx context.Context, in *Smesher, key searchKey, trusted wire.NodeID, ends time.Time,
) (*atx.Candidate, error) {
	ttl := shared.Forever
	if key.commitment {
		ttl = 0
	}
	return s.result(key).Get(ctx, in.deps.Clock.Now, ttl, func(ctx context.Context) (*atx.Candidate, error) {
		defer prometheus.NewTimer(in.metrics.searches).ObserveDuration()
		return in.candidate(ctx, key, trusted, ends)
	})
}

// result returns the cache entry of a key, for which it evicts those of past epochs.
func (s *search) result(key searchKey) *shared.Value[*atx.Candidate] {
	s.mu.Lock()
	defer s.mu.Unlock()
	if found, ok := s.results[key]; ok {
		return found
	}
	if s.results == nil {
		s.results = make(map[searchKey]*shared.Value[*atx.Candidate])
	}
	maps.DeleteFunc(s.results, func(k searchKey, _ *shared.Value[*atx.Candidate]) bool { return k.limit+1 < key.limit })
	s.results[key] = new(shared.Value[*atx.Candidate])
	return s.results[key]
}

// candidatesAtOnce is how many candidates are read at a time. Among honest identities the first one is valid.
const candidatesAtOnce = 64

// candidate returns the highest ATX of an honest identity whose chain is valid (spec 04 §5.7).
func (s *Smesher) candidate(
	ctx context.Context, key searchKey, trusted wire.NodeID, ends time.Time,
) (*atx.Candidate, error) {
	timed := ctx
	if !ends.IsZero() {
		var cancel context.CancelFunc
		timed, cancel = s.deps.Clock.WithDeadline(ctx, ends)
		defer cancel()
	}
	trust := intake.Trust{Identity: trusted, Before: s.assumed()}
	onlyValid := false
	for { // a candidate that fails is marked as invalid, so that it is not read again
		ranked, valid, err := s.candidates(ctx, key.limit, onlyValid)
		if err != nil || len(ranked) == 0 {
			return nil, err
		}
		found := atx.FindCandidate(ranked, func(id wire.ATXID) (bool, error) {
			if valid[id] {
				return true, nil
			}
			var results []bool
			results, err = s.deps.Intake.VerifyChains(timed, []wire.ATXID{id}, trust, true)
			return err == nil && results[0], err
		})
		switch {
		case found != nil:
			return found, nil
		case err != nil && timed.Err() != nil && ctx.Err() == nil:
			s.deps.Log.Warn("search for positioning ATX timed out", "limit", key.limit)
			onlyValid = true
		case err != nil:
			return nil, err
		}
	}
}

// assumed returns the time before which received ATXs are assumed valid.
func (s *Smesher) assumed() time.Time {
	if s.cfg.Network.Post.ValidDelay == math.MaxInt64 {
		return time.Time{}
	}
	return s.deps.Clock.Now().Add(-s.cfg.Network.Post.ValidDelay)
}

// candidates returns the highest ATXs up to an epoch, in the order in which they are tried, and which of them are
// known to be valid. The epoch before counts, too: at an early phase the newest one has few ATXs, which may all be
// lower.
func (s *Smesher) candidates(
	ctx context.Context, limit wire.EpochID, onlyValid bool,
) ([]atx.Candidate, map[wire.ATXID]bool, error) {
	var list []atx.Candidate
	valid := make(map[wire.ATXID]bool)
	l := db.NewLoader()
	for _, epoch := range []wire.EpochID{limit, max(limit, 1) - 1} {
		l.Candidates(epoch, candidatesAtOnce, onlyValid, func(c atx.Candidate, known bool) {
			if _, listed := valid[c.ID]; !listed {
				list = append(list, c)
				valid[c.ID] = known
			}
		})
	}
	if _, err := l.Run(ctx, s.deps.DB); err != nil {
		return nil, nil, fmt.Errorf("read candidates: %w", err)
	}
	list = atx.RankCandidates(list)
	return list[:min(len(list), candidatesAtOnce)], valid, nil // beyond that, one epoch may have higher ones
}
