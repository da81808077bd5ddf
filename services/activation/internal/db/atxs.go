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
	Blob    []byte // nil for an ATX of a checkpoint
	Posts   []atx.Post
}

// inlinePost returns the post that is stored in the ATX's own row, which is the case if it is the only post and belongs
// to the signer. Otherwise it returns nil, and the posts are stored in the table merged_posts.
func (a *ATX) inlinePost() *atx.Post {
	if len(a.Posts) != 1 {
		return nil
	}
	post := &a.Posts[0]
	if post.NodeID != a.Row.NodeID || post.PrevIndex != 0 {
		return nil
	}
	return post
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
		if a.inlinePost() == nil {
			posts = a.appendPosts(posts)
		}
	}
	if err := store.CopyTx(ctx, tx, "atxs", atxs, (*ATX).values, atxColumns...); err != nil {
		return err
	}
	if err := store.CopyTx(ctx, tx, "atx_blobs", blobs, asIs, "seq", "blob"); err != nil {
		return err
	}
	return store.CopyTx(ctx, tx, "merged_posts", posts, asIs,
		"seq", "prev_index", "units", "publish_epoch", "place", "atx", "node_id", "previous")
}

// atxColumns are the columns of the table atxs, line by line as in ATX.values.
var atxColumns = []string{
	"seq", "weight", "base_height", "tick_count",
	"sequence", "vrf_nonce", "received",
	"effective_units", "units",
	"publish_epoch", "validity", "version",
	"id", "node_id", "coinbase",
	"previous", "commitment", "marriage_atx",
}

// values returns the ATX's row for COPY, in the order of atxColumns.
func (a *ATX) values() []any {
	var units, previous any
	if post := a.inlinePost(); post != nil {
		units = int64(post.Units)
		previous = orNull(&post.Previous)
	}
	row := a.Row
	return []any{
		a.Seq, int64(row.Weight), int64(row.BaseHeight), int64(row.Ticks),
		int64(row.Sequence), int64(row.VRFNonce), row.Received,
		int64(row.EffectiveUnits), units,
		int64(row.PublishEpoch), int16(row.Validity), int16(a.Version),
		row.ID[:], row.NodeID[:], row.Coinbase[:],
		previous, row.Commitment, row.MarriageATX,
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
	columns := []any{&r.ID, &r.BaseHeight, &r.Ticks, &valid}
	visit := func() { each(atx.Candidate{ID: r.ID, Height: r.Height()}, valid) }
	args := pgx.StrictNamedArgs{"last_epoch": last, "limit": limit, "valid": int16(atx.ValidityValid)}
	if onlyValid {
		l.query("valid_candidates", always, columns, visit, args)
		return
	}
	args["unverified"] = int16(atx.ValidityUnknown)
	l.query("candidates", always, columns, visit, args)
}
