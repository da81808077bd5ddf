package smeshing

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// previousATX returns the ATX that the identity's next ATX must build on, or nil if it has none. It fails while the
// database lacks the last ATX that the guard has signed, because the guard accepts no other predecessor.
func (s *progressStore) previousATX(ctx context.Context) (*atx.Row, error) {
	record, err := guard.Stored(ctx, s.deps.DB, s.id)
	if err != nil {
		return nil, err
	}
	lastStored, err := s.lastStoredATX(ctx)
	if err != nil {
		return nil, err
	}
	signedEpoch, hasSigned := record.LastATX()
	// The guard's record matters only if it has an ATX that is at least as new as the stored ATX.
	if !hasSigned || signedEpoch < epochOf(lastStored) {
		return lastStored, nil
	}
	if !record.EndsWith(s.genesisID[:], linkOf(lastStored)) {
		return nil, fmt.Errorf("%w: it is from epoch %d, and an ATX built on an older one would cancel the identity",
			errLastATXMissing, signedEpoch)
	}
	return lastStored, nil
}

// linkOf returns the epoch and the ID of an ATX. Both are zero for nil.
func linkOf(a *atx.Row) signing.Link {
	if a == nil {
		return signing.Link{}
	}
	return signing.Link{Publish: a.PublishEpoch, ID: a.ID}
}

// checkPrevious fails if a challenge does not build on the identity's last ATX. The node must have the current ATXs.
func (w *worker) checkPrevious(ctx context.Context, challenge *challenge) error {
	return w.throttled(ctx, "previous ATX", func(ctx context.Context) error {
		previous, err := w.store.previousATX(ctx)
		if err != nil {
			return err
		}
		if challenge.previousID() != linkOf(previous).ID {
			return fmt.Errorf("%w: the challenge does not build on the identity's last ATX", errPermanent)
		}
		return nil
	})
}

// checkPreviousAfterSync calls checkPrevious once the node has the current ATXs. Without that, a useless challenge
// would be noticed only after its PoET round.
func (w *worker) checkPreviousAfterSync(ctx context.Context, challenge *challenge) error {
	for !w.deps.HasCurrentATXs() {
		if err := w.sleepUntilNextPoll(ctx); err != nil {
			return err
		}
	}
	return w.checkPrevious(ctx, challenge)
}

// lastStoredATX returns the identity's latest ATX in the database, or nil. It reads only what a successor needs.
func (s *progressStore) lastStoredATX(ctx context.Context) (*atx.Row, error) {
	query := store.Query[atx.Row](ctx, s.deps.DB, statement("last_atx"), s.id)
	return query.IntoNamed(func(r *atx.Row) store.Columns {
		return store.Columns{
			"node_id":       &r.NodeID,
			"id":            &r.ID,
			"publish_epoch": &r.PublishEpoch,
			"base_height":   &r.BaseHeight,
			"tick_count":    &r.Ticks,
			"sequence":      &r.Sequence,
			"vrf_nonce":     &r.VRFNonce,
		}
	}).OrNil()
}

// atxBlob returns the bytes of a stored ATX, or nil if the ATX comes from a checkpoint.
func (s *progressStore) atxBlob(ctx context.Context, id wire.ATXID) ([]byte, error) {
	return store.Query[[]byte](ctx, s.deps.DB, statement("atx_blob"), id).One()
}

// epochOf returns the publish epoch of an ATX, or 0 for nil.
func epochOf(row *atx.Row) wire.EpochID { return linkOf(row).Publish }
