package source

import (
	"context"
	"fmt"
	"iter"
	"os"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Snapshot is a state.sql that is read in bulk. It implements Source, but the ATXs of an epoch are in the order in
// which the node stored them, and may lack their blobs. Params().Restored is the layer of its checkpoint, if any.
type Snapshot struct{ *database }

// OpenSnapshot opens a state.sql of the network params, read-only.
func OpenSnapshot(ctx context.Context, path string, params network.Params) (*Snapshot, error) {
	if _, err := os.Stat(path); err != nil {
		return nil, &Error{Path: path, Err: withoutPath(err)}
	}
	d, err := openDatabase(ctx, path, params)
	if err != nil {
		return nil, err
	}
	return &Snapshot{d}, nil
}

// ATXs implements Rows.
func (s *Snapshot) ATXs(ctx context.Context) iter.Seq2[ATX, error] {
	return func(yield func(ATX, error) bool) {
		ranges, err := s.atxRanges(ctx)
		if err != nil {
			yield(ATX{}, &Error{Path: s.path, Err: fmt.Errorf("%s: %w", ATXs, err)})
			return
		}
		for _, r := range ranges {
			for a, err := range s.atxsWhere(ctx, statement("in_range"), r[0], r[1]) {
				if !yield(a, err) || err != nil {
					return
				}
			}
		}
	}
}

// HonestATXs is ATXs without those of the identities that have a proof of malfeasance.
func (s *Snapshot) HonestATXs(ctx context.Context) iter.Seq2[ATX, error] {
	return func(yield func(ATX, error) bool) {
		malicious, err := s.malicious(ctx)
		if err != nil {
			yield(ATX{}, err)
			return
		}
		for a, err := range s.ATXs(ctx) {
			if (err != nil || !malicious[a.NodeID]) && !yield(a, err) {
				return
			}
		}
	}
}

// malicious returns the identities with a proof of malfeasance of either version.
func (s *Snapshot) malicious(ctx context.Context) (map[wire.NodeID]bool, error) {
	all := make(map[wire.NodeID]bool)
	for _, k := range []Kind{Identities, malfeasance} {
		for identity, err := range scan(ctx, s.database, k, readIdentity) {
			if err != nil {
				return nil, err
			}
			all[identity.NodeID] = true
		}
	}
	return all, nil
}

// atxRanges returns pairs of an epoch and the first rowid of a range.
func (s *Snapshot) atxRanges(ctx context.Context) (ranges [][2]int64, err error) {
	rows, err := s.db.QueryContext(ctx, statement("atx_ranges"))
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var r [2]int64
		if err := rows.Scan(&r[0], &r[1]); err != nil {
			return nil, err
		}
		ranges = append(ranges, r)
	}
	return ranges, rows.Err()
}

func (s *Snapshot) atxsWhere(ctx context.Context, condition string, args ...any) iter.Seq2[ATX, error] {
	read := func(f *fields) ATX {
		a := readDerived(f)
		a.Version = int(s.params.ATXVersionAt(a.PublishEpoch))
		if blob := f.optionalBytes("blob"); len(blob) > 0 {
			a.Blob = blob
		}
		return a
	}
	return func(yield func(ATX, error) bool) {
		for a, err := range scanQuery(ctx, s.database, ATXs, read, statement("atxs_where")+"\n"+condition, args...) {
			if err == nil && (a.Blob == nil || a.Marriage != nil) {
				if a.Posts, err = s.posts(ctx, a.ID); err != nil {
					err = &Error{Path: s.path, Err: fmt.Errorf("posts of ATX %s: %w", a.ID, err)}
				}
			}
			if !yield(a, err) || err != nil {
				return
			}
		}
	}
}

func (s *Snapshot) posts(ctx context.Context, id wire.ATXID) (posts []atx.Post, err error) {
	rows, err := s.db.QueryContext(context.WithoutCancel(ctx), statement("posts_of"), id[:])
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var p atx.Post
		var node, previous []byte
		if err := rows.Scan(&node, &previous, &p.PrevIndex, &p.Units); err != nil {
			return nil, err
		}
		if len(node) != len(p.NodeID) || len(posts) == maxPosts {
			return nil, fmt.Errorf("expected at most %d, with identities of %d bytes", maxPosts, len(p.NodeID))
		}
		p.NodeID, p.Previous = wire.NodeID(node), wire.LeftAligned32(previous)
		posts = append(posts, p)
	}
	return posts, rows.Err()
}

// maxPosts is the most posts of an ATX.
const maxPosts = wire.MaxNiPosts * wire.MaxSubPosts

// Marriages implements Rows.
func (s *Snapshot) Marriages(ctx context.Context) iter.Seq2[Marriage, error] {
	return func(yield func(Marriage, error) bool) {
		if s.Count(Marriages) == 0 {
			return
		}
		for m, err := range scanQuery(ctx, s.database, Marriages, readMarriage,
			s.queries[Marriages].rows+" ORDER BY t.rowid") {
			if err == nil {
				err = s.db.QueryRowContext(ctx, statement("malicious_marriage"), m.NodeID[:]).Scan(&m.Malicious)
			}
			if !yield(m, err) || err != nil {
				return
			}
		}
	}
}

// ATX returns the ATX with an id; nil if there is none.
func (s *Snapshot) ATX(ctx context.Context, id wire.ATXID) (*ATX, error) {
	for a, err := range s.atxsWhere(ctx, "t.id = ?", id[:]) {
		return &a, err
	}
	return nil, nil
}

// NewestATX returns an ATX of the last epoch; nil if there is none.
func (s *Snapshot) NewestATX(ctx context.Context) (*ATX, error) {
	for a, err := range s.atxsWhere(ctx, "t.epoch = (SELECT max(epoch) FROM atxs)") {
		return &a, err
	}
	return nil, nil
}

// ATXsFrom yields ATXs in the order of their ids, from an id on. Ids are hashes, so a random id begins a random
// sample.
func (s *Snapshot) ATXsFrom(ctx context.Context, id wire.Hash32) iter.Seq2[ATX, error] {
	return s.atxsWhere(ctx, "t.id >= ? ORDER BY t.id", id[:])
}

// BallotsFrom is ATXsFrom for ballots.
func (s *Snapshot) BallotsFrom(ctx context.Context, id wire.Hash32) iter.Seq2[Ballot, error] {
	return scanQuery(ctx, s.database, Ballots, readBallot,
		s.queries[Ballots].unordered+" WHERE t.id >= ? ORDER BY t.id", id[:20])
}
