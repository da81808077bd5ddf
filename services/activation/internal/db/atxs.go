package db

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ATX is an activation to store, at Seq in the feed.
type ATX struct {
	Seq     int64
	Row     *atx.Row
	Version uint8
	Blob    []byte // nil for one of a checkpoint
	Posts   []atx.Post
}

// single returns the post that is stored in the ATX's row: the only one, if it is the signer's.
func (a *ATX) single() *atx.Post {
	if len(a.Posts) == 1 && a.Posts[0].NodeID == a.Row.NodeID && a.Posts[0].PrevIndex == 0 {
		return &a.Posts[0]
	}
	return nil
}

// CopyATXsTx stores ATXs with their blobs and posts. It uses no index, and does not check that the ATXs are new.
func CopyATXsTx(ctx context.Context, tx pgx.Tx, atxs []ATX) error {
	var blobs, posts [][]any
	asIs := func(row *[]any) []any { return *row }
	for i := range atxs {
		a := &atxs[i]
		if a.Blob != nil {
			blobs = append(blobs, []any{a.Seq, a.Blob})
		}
		if a.single() == nil {
			posts = a.appendPosts(posts)
		}
	}
	if err := store.CopyTx(ctx, tx, "atxs", atxs, (*ATX).columns, "seq", "weight", "base_height", "tick_count",
		"sequence", "vrf_nonce",
		"received", "effective_units", "units", "publish_epoch", "validity", "version", "id", "node_id", "coinbase",
		"previous", "commitment", "marriage_atx"); err != nil {
		return err
	}
	if err := store.CopyTx(ctx, tx, "atx_blobs", blobs, asIs, "seq", "blob"); err != nil {
		return err
	}
	return store.CopyTx(ctx, tx, "merged_posts", posts, asIs,
		"seq", "prev_index", "units", "publish_epoch", "place", "atx", "node_id", "previous")
}

func (a *ATX) columns() []any {
	var units, previous any
	if p := a.single(); p != nil {
		units, previous = int64(p.Units), orNull(&p.Previous)
	}
	r := a.Row
	return []any{
		a.Seq, int64(r.Weight), int64(r.BaseHeight), int64(r.Ticks), int64(r.Sequence), int64(r.VRFNonce),
		r.Received, int64(r.EffectiveUnits), units, int64(r.PublishEpoch), int16(r.Validity), int16(a.Version),
		r.ID[:], r.NodeID[:], r.Coinbase[:], previous, r.Commitment, r.MarriageATX,
	}
}

func (a *ATX) appendPosts(rows [][]any) [][]any {
	for place := range a.Posts {
		p := &a.Posts[place]
		rows = append(rows, []any{
			a.Seq, int64(p.PrevIndex), int64(p.Units), int64(a.Row.PublishEpoch), int64(place),
			a.Row.ID[:], p.NodeID[:], orNull(&p.Previous),
		})
	}
	return rows
}

// Candidates reads at most limit of the highest ATXs in the newest publish epoch up to last that has any. ATXs of
// malicious identities and invalid ones are omitted; with onlyValid, also those that are not verified yet.
func (l *Loader) Candidates(last wire.EpochID, limit int, onlyValid bool, each func(c atx.Candidate, valid bool)) {
	var r atx.Row
	var valid bool
	l.query("candidates", 1, []any{&r.ID, &r.BaseHeight, &r.Ticks, &valid}, func() {
		each(atx.Candidate{ID: r.ID, Height: r.BaseHeight + r.Ticks}, valid)
	}, last, limit, onlyValid)
}
