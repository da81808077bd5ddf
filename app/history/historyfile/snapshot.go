package historyfile

import (
	"context"
	"fmt"
	"iter"
	"os"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/rowfile"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Snapshot is a file of either Format that is read in bulk. It implements Source, but the ATXs of an epoch are in the
// order in which the node stored them, and may lack their blobs. Params().Restored is the layer of its checkpoint, if
// any.
type Snapshot struct{ *rowfile.Database }

// OpenSnapshot opens a snapshot or a state.sql of the network params, read-only.
func OpenSnapshot(ctx context.Context, path string, params network.Params) (*Snapshot, error) {
	if _, err := os.Stat(path); err != nil {
		return nil, &history.Error{Path: path, Err: rowfile.WithoutPath(err)}
	}
	d, err := openDatabase(ctx, path, params)
	if err != nil {
		return nil, err
	}
	return &Snapshot{d}, nil
}

// Format returns the format of the file.
func (s *Snapshot) Format() history.Format { return s.Layout.Format }

// ATXs implements Rows.
func (s *Snapshot) ATXs(ctx context.Context) iter.Seq2[history.ATX, error] {
	return s.withPosts(ctx, s.Layout.AllATXs(ctx, s.Database))
}

// HonestATXs is ATXs without the ATXs of the identities that have a proof of malfeasance.
func (s *Snapshot) HonestATXs(ctx context.Context) iter.Seq2[history.ATX, error] {
	return func(yield func(history.ATX, error) bool) {
		malicious, err := s.identitiesIn(ctx, history.Identities, rowfile.Malfeasance)
		if err != nil {
			yield(history.ATX{}, err)
			return
		}
		for a, err := range s.ATXs(ctx) {
			if err == nil && malicious[a.NodeID] {
				continue
			}
			if !yield(a, err) {
				return
			}
		}
	}
}

// identitiesIn returns the identities that have a row of some kinds of malfeasance.
func (s *Snapshot) identitiesIn(ctx context.Context, kinds ...history.Kind) (map[wire.NodeID]bool, error) {
	all := make(map[wire.NodeID]bool)
	for _, k := range kinds {
		for identity, err := range rowfile.Scan(ctx, s.Database, k, rowfile.ReadIdentity) {
			if err != nil {
				return nil, err
			}
			all[identity.NodeID] = true
		}
	}
	return all, nil
}

func (s *Snapshot) atxsWhere(ctx context.Context, condition string, args ...any) iter.Seq2[history.ATX, error] {
	return s.withPosts(ctx, s.ATXRows(ctx, condition, args...))
}

// withPosts decodes ATXs, and adds the posts that do not follow from their blobs.
func (s *Snapshot) withPosts(ctx context.Context, rows rowfile.RawRows) iter.Seq2[history.ATX, error] {
	read := func(f *rowfile.Fields) history.ATX {
		a := rowfile.ReadDerived(f)
		a.Version = int(s.Network.ATXVersionAt(a.PublishEpoch))
		if blob := f.OptionalBytes("blob"); len(blob) > 0 {
			a.Blob = blob
		}
		return a
	}
	return func(yield func(history.ATX, error) bool) {
		for a, err := range rowfile.Decode(rows, read) {
			if err == nil {
				err = s.addPosts(ctx, &a)
			}
			if !yield(a, err) || err != nil {
				return
			}
		}
	}
}

// addPosts reads the posts of an ATX, unless they follow from its blob.
func (s *Snapshot) addPosts(ctx context.Context, a *history.ATX) (err error) {
	if a.BlobHasPosts() {
		return nil
	}
	if a.Posts, err = s.posts(ctx, a.ID); err != nil {
		return &history.Error{Path: s.Path, Err: fmt.Errorf("posts of ATX %s: %w", a.ID, err)}
	}
	return nil
}

func (s *Snapshot) posts(ctx context.Context, id wire.ATXID) (posts []atx.Post, err error) {
	rows, err := s.DB.QueryContext(context.WithoutCancel(ctx), s.Layout.PostsOf, id[:])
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
		p.NodeID = wire.NodeID(node)
		p.Previous = wire.LeftAligned32(previous)
		posts = append(posts, p)
	}
	return posts, rows.Err()
}

// maxPosts is the most posts of an ATX.
const maxPosts = wire.MaxNiPosts * wire.MaxSubPosts

// Marriages implements Rows.
func (s *Snapshot) Marriages(ctx context.Context) iter.Seq2[history.Marriage, error] {
	return func(yield func(history.Marriage, error) bool) {
		if s.Count(history.Marriages) == 0 {
			return
		}
		malicious, err := s.identitiesIn(ctx, rowfile.Malfeasance)
		if err != nil {
			yield(history.Marriage{}, err)
			return
		}
		asStored := s.Queries[history.Marriages].Unordered + " ORDER BY t.rowid"
		for m, err := range rowfile.ScanQuery(ctx, s.Database, history.Marriages, rowfile.ReadMarriage, asStored) {
			m.Malicious = malicious[m.NodeID]
			if !yield(m, err) || err != nil {
				return
			}
		}
	}
}

// ATX returns the ATX with an id; nil if there is none.
func (s *Snapshot) ATX(ctx context.Context, id wire.ATXID) (*history.ATX, error) {
	for a, err := range s.atxsWhere(ctx, "t.id = ?", id[:]) {
		return &a, err
	}
	return nil, nil
}

// NewestATX returns an ATX of the last epoch; nil if there is none.
func (s *Snapshot) NewestATX(ctx context.Context) (*history.ATX, error) {
	for a, err := range s.atxsWhere(ctx, s.Layout.IsNewest) {
		return &a, err
	}
	return nil, nil
}

// ATXsFrom yields ATXs in the order of their ids, from an id on. Ids are hashes, so a random id begins a random
// sample.
func (s *Snapshot) ATXsFrom(ctx context.Context, id wire.Hash32) iter.Seq2[history.ATX, error] {
	return s.atxsWhere(ctx, "t.id >= ? ORDER BY t.id", id[:])
}

// BallotsFrom is ATXsFrom for ballots.
func (s *Snapshot) BallotsFrom(ctx context.Context, id wire.Hash32) iter.Seq2[history.Ballot, error] {
	return rowfile.ScanQuery(ctx, s.Database, history.Ballots, rowfile.ReadBallot,
		s.Queries[history.Ballots].Unordered+" WHERE t.id >= ? ORDER BY t.id", id[:20])
}
