package smeshing

import (
	"context"
	"fmt"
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

// searchCache lets the identities of this process share their searches for the highest valid ATX.
type searchCache struct {
	mu      sync.Mutex
	entries map[searchKey]*shared.Value[*atx.Candidate]
}

// searchKey identifies a search that identities can share.
type searchKey struct {
	// maxEpoch is the newest publish epoch to search.
	maxEpoch wire.EpochID
	// phaseShift gives each schedule its own search, because a later one sees ATXs that an earlier one has not seen.
	phaseShift time.Duration
	// forCommitment is set in the search for a commitment ATX, and not for a positioning ATX.
	forCommitment bool
}

// entry returns the cache entry of a key. When it creates an entry, it evicts the entries of past epochs.
func (c *searchCache) entry(key searchKey) *shared.Value[*atx.Candidate] {
	c.mu.Lock()
	defer c.mu.Unlock()
	if found, ok := c.entries[key]; ok {
		return found
	}
	if c.entries == nil {
		c.entries = make(map[searchKey]*shared.Value[*atx.Candidate])
	}
	for old := range c.entries {
		if old.maxEpoch+1 < key.maxEpoch {
			delete(c.entries, old)
		}
	}
	c.entries[key] = new(shared.Value[*atx.Candidate])
	return c.entries[key]
}

// searchPositioningATX returns the highest valid ATX before a publish epoch, or nil. A failed search is not cached. A
// search that ran out of time is cached, because there is no time for another.
func (i *identity) searchPositioningATX(ctx context.Context, publish wire.EpochID) (*atx.Candidate, error) {
	deadline, limited := i.times().SelectionEnds(publish)
	if !limited {
		deadline = time.Time{}
	}
	key := searchKey{maxEpoch: publish - 1, phaseShift: i.schedule().PhaseShift}
	return i.searches.entry(key).Get(ctx, i.now, shared.Forever, func(ctx context.Context) (*atx.Candidate, error) {
		return i.bestCandidate(ctx, key, i.id, deadline)
	})
}

// searchCommitmentATX returns the highest valid ATX, or nil. Data is bound to that ATX forever, so the search trusts no
// identity, and has no deadline. Only concurrent callers share its result.
func (s *Smesher) searchCommitmentATX(ctx context.Context) (*atx.Candidate, error) {
	key := searchKey{maxEpoch: s.currentEpoch(), forCommitment: true}
	const noCaching = 0
	return s.searches.entry(key).Get(ctx, s.now, noCaching, func(ctx context.Context) (*atx.Candidate, error) {
		return s.bestCandidate(ctx, key, wire.NodeID{}, time.Time{})
	})
}

// candidatePageSize is how many candidates are read at a time. Among honest identities the first one is valid.
const candidatePageSize = 64

// candidatePage has the highest ATXs that are not known to be invalid.
type candidatePage struct {
	// ranked has the highest ATX first.
	ranked     []atx.Candidate
	knownValid map[wire.ATXID]bool
}

// bestCandidate returns the highest ATX of an honest identity whose chain is valid, or nil (spec 04 §5.7). The ATXs of
// the trusted identity are not verified. After the deadline, if there is one, it settles for ATXs known to be valid.
func (s *Smesher) bestCandidate(
	ctx context.Context, key searchKey, trusted wire.NodeID, deadline time.Time,
) (*atx.Candidate, error) {
	defer prometheus.NewTimer(s.metrics.searches).ObserveDuration()
	verifyCtx := ctx
	if !deadline.IsZero() {
		var cancel context.CancelFunc
		verifyCtx, cancel = s.deps.Clock.WithDeadline(ctx, deadline)
		defer cancel()
	}
	trust := intake.Trust{Identity: trusted, Before: s.assumeValidBefore()}
	onlyKnownValid := false
	for {
		page, err := s.loadCandidates(ctx, key.maxEpoch, onlyKnownValid)
		if err != nil || len(page.ranked) == 0 {
			return nil, err
		}
		found, err := s.firstValidCandidate(verifyCtx, page, trust)
		timedOut := verifyCtx.Err() != nil && ctx.Err() == nil
		switch {
		case found != nil:
			return found, nil
		case err == nil:
			// The verification has marked the whole page as invalid, so the next page has other candidates.
		case timedOut:
			s.deps.Log.Warn("search for positioning ATX timed out", "limit", key.maxEpoch)
			onlyKnownValid = true
		default:
			return nil, err
		}
	}
}

// firstValidCandidate verifies the candidates of a page in their order. It returns the first valid one or nil, and the
// error of the last verification.
func (s *Smesher) firstValidCandidate(
	ctx context.Context, page candidatePage, trust intake.Trust,
) (found *atx.Candidate, lastErr error) {
	found = atx.FindCandidate(page.ranked, func(id wire.ATXID) (bool, error) {
		if page.knownValid[id] {
			return true, nil
		}
		const stopAtValid = true
		valid, err := s.deps.Intake.VerifyChains(ctx, []wire.ATXID{id}, trust, stopAtValid)
		lastErr = err
		return err == nil && valid[0], err
	})
	return found, lastErr
}

// assumeValidBefore returns the time before which received ATXs are assumed to be valid.
func (s *Smesher) assumeValidBefore() time.Time {
	if s.cfg.Network.Post.ValidDelay == math.MaxInt64 {
		return time.Time{}
	}
	return s.now().Add(-s.cfg.Network.Post.ValidDelay)
}

// loadCandidates returns the highest ATXs of maxEpoch and of the epoch before. That epoch counts, because an early
// schedule sees only a few ATXs of maxEpoch, which may all be lower.
func (s *Smesher) loadCandidates(
	ctx context.Context, maxEpoch wire.EpochID, onlyKnownValid bool,
) (candidatePage, error) {
	var candidates []atx.Candidate
	knownValid := make(map[wire.ATXID]bool)
	add := func(candidate atx.Candidate, valid bool) {
		if _, duplicate := knownValid[candidate.ID]; duplicate {
			return // for an epoch without ATXs, the loader reads the latest epoch that has some
		}
		candidates = append(candidates, candidate)
		knownValid[candidate.ID] = valid
	}
	loader := db.NewLoader()
	loader.Candidates(maxEpoch, candidatePageSize, onlyKnownValid, add)
	if maxEpoch > 0 {
		loader.Candidates(maxEpoch-1, candidatePageSize, onlyKnownValid, add)
	}
	if _, err := loader.Run(ctx, s.deps.DB); err != nil {
		return candidatePage{}, fmt.Errorf("read candidates: %w", err)
	}
	// Only one page of the ranking is certain. Below it, one of the epochs may have higher ATXs that were not read.
	ranked := atx.RankCandidates(candidates)
	ranked = ranked[:min(len(ranked), candidatePageSize)]
	return candidatePage{ranked: ranked, knownValid: knownValid}, nil
}
