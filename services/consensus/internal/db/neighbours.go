package db

import (
	"context"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

func (q queries) ATXsAfter(ctx context.Context, seq int64, limit int) ([]activation.Indexed, error) {
	return activation.ATXsAfter(ctx, q, seq, limit)
}

func (q queries) ATXsByID(ctx context.Context, ids []wire.ATXID) ([]activation.ATX, error) {
	return activation.ATXsByID(ctx, q, ids)
}

func (q queries) MaliciousAfter(ctx context.Context, seq int64, limit int) ([]activation.Malicious, error) {
	return activation.MaliciousAfter(ctx, q, seq, limit)
}

func (q queries) Suspects(ctx context.Context) ([]wire.NodeID, error) {
	return activation.Suspects(ctx, q)
}

func (q queries) EpochATXs(
	ctx context.Context, publish wire.EpochID, after int64, yield func([]activation.Indexed),
) error {
	return activation.EpochATXs(ctx, q, publish, after, yield)
}

func (q queries) CountATXs(ctx context.Context, publish wire.EpochID) (int64, error) {
	return activation.CountATXs(ctx, q, &publish)
}

func (q queries) LastATXSeq(ctx context.Context) (int64, error) { return activation.LastATXSeq(ctx, q) }

func (q queries) RecentATXs(ctx context.Context, ids []wire.NodeID, from wire.EpochID) ([]wire.ATXID, error) {
	return activation.RecentATXs(ctx, q, ids, from)
}

func (q queries) HeldIdentities(ctx context.Context) ([]activation.HeldIdentity, error) {
	return activation.HeldIdentities(ctx, q)
}

func (q queries) LocalIdentities(ctx context.Context) (map[wire.NodeID]bool, error) {
	return activation.LocalIdentities(ctx, q)
}

func (q queries) BlocksAfter(ctx context.Context, seq int64, limit int) ([]state.Block, error) {
	return state.BlocksAfter(ctx, q, seq, limit)
}

func (q queries) BlocksBetween(ctx context.Context, from, to wire.LayerID) ([]state.Block, error) {
	return state.BlocksBetween(ctx, q, from, to)
}

func (q queries) LastBlock(ctx context.Context) (state.BlocksEnd, error) {
	return state.LastBlock(ctx, q)
}

func (q queries) LastApplied(ctx context.Context) (wire.LayerID, bool, error) {
	return state.LastApplied(ctx, q)
}

func (q queries) LastAppliedBlock(ctx context.Context) (wire.LayerID, error) {
	return state.LastAppliedBlock(ctx, q)
}

func (q queries) AppliedFrom(ctx context.Context, from wire.LayerID) ([]state.Applied, error) {
	return state.AppliedBetween(ctx, q, from, state.Latest)
}

func (q queries) TransactionsByID(ctx context.Context, ids []wire.TransactionID) ([]state.Transaction, error) {
	return state.TransactionsByID(ctx, q, ids)
}

// FeedEnds has positions after which the feeds have no rows.
type FeedEnds struct{ ATXs, Malicious, Blocks int64 }

func (q queries) FeedEnds(ctx context.Context) (FeedEnds, error) {
	return store.Query[FeedEnds](ctx, q, statement("feed_ends")).One()
}

// AppliedEnds has the last applied layer according to both services, at one moment.
type AppliedEnds struct {
	// Marked is the last layer that consensus has marked as applied; 0 if there is none.
	Marked wire.LayerID
	// InState is nil if the state has not been started.
	InState *wire.LayerID
}

func (q queries) AppliedEnds(ctx context.Context) (AppliedEnds, error) {
	return store.Query[AppliedEnds](ctx, q, statement("applied_ends")).One()
}
