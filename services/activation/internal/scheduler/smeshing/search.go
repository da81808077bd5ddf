package smeshing

import (
	"context"
	"fmt"
	"math"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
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
// commitment ATX for new data, for which no identity's ATXs are trusted.
type searchKey struct {
	limit      wire.EpochID
	commitment bool
}

// maxSearches bounds the cache. Identities are rarely in more epochs at a time.
const maxSearches = 4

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
		return in.candidate(ctx, key, trusted, ends)
	})
}

// result returns the cache entry of a key, for which it may evict the oldest.
func (s *search) result(key searchKey) *shared.Value[*atx.Candidate] {
	s.mu.Lock()
	defer s.mu.Unlock()
	if found, ok := s.results[key]; ok {
		return found
	}
	if s.results == nil {
		s.results = make(map[searchKey]*shared.Value[*atx.Candidate])
	}
	for len(s.results) >= maxSearches {
		oldest := key
		for k := range s.results {
			if k.limit <= oldest.limit {
				oldest = k
			}
		}
		if oldest == key {
			break
		}
		delete(s.results, oldest)
	}
	s.results[key] = new(shared.Value[*atx.Candidate])
	return s.results[key]
}

// candidate returns the highest ATX of an honest identity whose chain is valid (spec 04 §5.7).
func (s *Smesher) candidate(
	ctx context.Context, key searchKey, trusted wire.NodeID, ends time.Time,
) (*atx.Candidate, error) {
	ranked, marked, err := s.candidates(ctx, key.limit)
	if err != nil || len(ranked) == 0 {
		return nil, err
	}
	timed := ctx
	if !ends.IsZero() {
		var cancel context.CancelFunc
		timed, cancel = s.deps.Clock.WithDeadline(ctx, ends)
		defer cancel()
	}
	trust := intake.Trust{Identity: trusted, Before: s.assumed()}
	var failed error
	found := atx.FindCandidate(ranked, func(id wire.ATXID) (bool, error) {
		if v := marked[id]; v != atx.ValidityUnknown {
			return v == atx.ValidityValid, nil
		}
		valid, err := s.deps.Intake.VerifyChains(timed, []wire.ATXID{id}, trust, true)
		if err != nil {
			failed = err
			return false, err
		}
		return valid[0], nil
	})
	switch {
	case failed == nil:
		return found, nil
	case timed.Err() != nil && ctx.Err() == nil:
		s.deps.Log.Warn("search for positioning ATX timed out", "limit", key.limit)
		return verified(ranked, marked), nil
	}
	return nil, failed
}

// verified returns the best candidate that was verified before.
func verified(ranked []atx.Candidate, marked map[wire.ATXID]atx.Validity) *atx.Candidate {
	return atx.FindCandidate(ranked, func(id wire.ATXID) (bool, error) { return marked[id] == atx.ValidityValid, nil })
}

// assumed returns the time before which received ATXs are assumed valid.
func (s *Smesher) assumed() time.Time {
	if s.cfg.Network.Post.ValidDelay == math.MaxInt64 {
		return time.Time{}
	}
	return s.deps.Clock.Now().Add(-s.cfg.Network.Post.ValidDelay)
}

// candidates returns the ATXs of the newest epoch up to a limit that has any, in the order in which
// they are tried.
func (s *Smesher) candidates(
	ctx context.Context, limit wire.EpochID,
) ([]atx.Candidate, map[wire.ATXID]atx.Validity, error) {
	rows, err := s.deps.DB.Query(ctx, `SELECT id, base_height, tick_count, validity, received,
			EXISTS (SELECT FROM malicious m WHERE m.node_id = a.node_id) OR EXISTS (SELECT FROM malfeasance_v2 m
		WHERE m.node_id = a.node_id)
		FROM atxs a
		WHERE publish_epoch = (SELECT max(publish_epoch) FROM atxs WHERE publish_epoch <= $1)`, int64(limit))
	if err != nil {
		return nil, nil, fmt.Errorf("read candidates: %w", err)
	}
	var list []atx.Candidate
	marked := make(map[wire.ATXID]atx.Validity)
	var id []byte
	var base, ticks, received int64
	var validity int16
	var malicious bool
	_, err = pgx.ForEachRow(rows, []any{&id, &base, &ticks, &validity, &received, &malicious}, func() error {
		c := atx.Candidate{ID: wire.ATXID(id), Height: uint64(base) + uint64(ticks), Malicious: malicious}
		if v := atx.Validity(validity); received == 0 {
			marked[c.ID] = atx.ValidityValid // from a checkpoint
		} else if v != atx.ValidityUnknown {
			marked[c.ID] = v
		}
		list = append(list, c)
		return nil
	})
	if err != nil {
		return nil, nil, fmt.Errorf("read candidates: %w", err)
	}
	return atx.RankCandidates(list), marked, nil
}
