package smeshing

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	read "github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

// publish waits for the ATX's epoch, signs it and releases it (spec 04 §5.11).
func (w *worker) publish(ctx context.Context, c *challenge, n *nipost) (err error) {
	start := w.times().EpochStart(c.Publish)
	if w.now().Before(start) {
		w.setStep(ctx, read.StepWaitPublish, c.Publish, start)
		if err := w.sleepers.Sleep(ctx, w.deps.Clock, start); err != nil {
			return err
		}
	}
	if err := w.waitListed(ctx); err != nil {
		return err
	}
	if err := w.checkPrevious(ctx, c); err != nil {
		return err
	}
	a := &signedATX{Publish: c.Publish}
	if a.ID, a.Blob, err = w.assemble(ctx, c, n); err != nil {
		return err
	}
	if err := w.backUp(func(b *backup) { b.ATX = a }); err != nil {
		return err
	}
	return w.release(ctx, a)
}

// release has an ATX validated and stored like any other, and submits it to gossip. A repeat is harmless.
func (w *worker) release(ctx context.Context, a *signedATX) error {
	w.setStep(ctx, read.StepPublish, a.Publish, time.Time{})
	if err := w.storeLocal(ctx, a.ID, a.Blob); errors.Is(err, errPermanent) {
		return errors.Join(err, w.backUp(func(b *backup) { b.ATX = nil })) // it must never leave
	} else if err != nil {
		return err
	}
	gossip, err := contract.GossipOut(contract.TopicATX).Outgoing(a.Blob)
	if err != nil {
		return err
	}
	end := w.times().PublishEnds(a.Publish)
	err = w.tx(ctx, "publish", func(tx pgx.Tx) error {
		if err := outbox.AddTx(ctx, tx, gossip); err != nil {
			return err
		}
		if err := w.emitTx(ctx, tx, fmt.Sprint(a.Publish), &events.ATXPublished{
			Node: w.id, Publish: a.Publish, ID: a.ID, Wait: end.Sub(w.now()), Until: end,
		}); err != nil {
			return err
		}
		return w.clear(ctx, tx)
	})
	if err == nil {
		w.metrics.published.Inc()
		w.setStep(ctx, read.StepPublished, a.Publish, end)
	}
	return err
}

// storeLocal retries until the ATX is stored, or rejected.
func (w *worker) storeLocal(ctx context.Context, id wire.ATXID, blob []byte) error {
	if err := w.Smesher.step("before store"); err != nil {
		return err
	}
	for failures := 1; ; failures++ {
		out, err := w.storing.Do(ctx, intake.Item{Blob: blob, Source: atx.Source{Local: true}, Received: w.now()})
		switch {
		case err != nil:
		case out.Action == validation.Accept || errors.Is(out.Err, atx.ErrKnown):
			return w.Smesher.step("after store")
		case out.Action == validation.Reject && len(out.Missing.ATXs)+len(out.Missing.Poets) == 0,
			errors.Is(out.Err, atx.ErrLocalDoublePublish), errors.Is(out.Err, atx.ErrLocalWrongPrevious):
			return fmt.Errorf("%w: ATX %v rejected: %w", errPermanent, id, out.Err)
		case len(out.Missing.Poets) > 0 && w.downloadProof(ctx) && failures == 1:
			continue
		default:
			err = out.Err
		}
		w.log.Warn("storing ATX failed; retrying", "atx", id, "err", err)
		retry := w.retryAt(storeBackoff().Pause(failures))
		w.setMessage(ctx, fmt.Errorf("store ATX %v: %w", id, err))
		if err := w.deps.Clock.Sleep(ctx, retry); err != nil {
			return err
		}
	}
}

func (s *Smesher) handle(ctx context.Context, items []intake.Item) ([]atx.Outcome, error) {
	return s.deps.Intake.Handle(ctx, items, s.calendar.EpochAt(s.deps.Clock.Now()))
}

// assemble returns the same bytes for the same rows.
func (w *worker) assemble(ctx context.Context, c *challenge, n *nipost) (wire.ATXID, []byte, error) {
	if w.cfg.Network.ATXVersionAt(c.Publish) == atx.Version1 {
		return w.assembleV1(ctx, c, n)
	}
	a := w.v2(c, n)
	var err error
	if a.Signature, err = w.sign(ctx, signing.SignATXv2{ATX: a}); err != nil {
		return wire.ATXID{}, nil, err
	}
	return a.ID(), codec.MustEncode(a), nil
}

func (w *worker) assembleV1(ctx context.Context, c *challenge, n *nipost) (wire.ATXID, []byte, error) {
	a := &wire.ActivationTxV1{SmesherID: w.id}
	a.NIPostChallengeV1 = c.v1()
	a.Coinbase, a.NumUnits = n.Coinbase, n.Units
	a.NIPost = &wire.NIPostV1{
		Membership: c.Membership, Post: &n.Post,
		PostMetadata: &wire.PostMetadataV1{Challenge: c.Ref[:], LabelsPerUnit: n.LabelsPerUnit},
	}
	if c.Previous == nil {
		a.NodeID, a.VRFNonce = &w.id, &n.VRFNonce
	} else {
		var nonce int64
		err := w.deps.DB.QueryRow(ctx, `SELECT vrf_nonce FROM atxs WHERE id = $1`, c.Previous[:]).Scan(&nonce)
		if err != nil {
			return wire.ATXID{}, nil, fmt.Errorf("read VRF nonce of previous ATX: %w", err)
		}
		if uint64(nonce) != n.VRFNonce {
			a.VRFNonce = &n.VRFNonce
		}
	}
	var err error
	if a.Signature, err = w.sign(ctx, signing.SignATXv1{ATX: a}); err != nil {
		return wire.ATXID{}, nil, err
	}
	return a.ID(), codec.MustEncode(a), nil
}

func (w *worker) v2(c *challenge, n *nipost) *wire.ActivationTxV2 {
	a := &wire.ActivationTxV2{
		PublishEpoch: c.Publish, PositioningATX: c.Positioning, Coinbase: n.Coinbase,
		VRFNonce: n.VRFNonce, SmesherID: w.id,
		NiPosts: []wire.NiPostsV2{{
			Challenge: *c.Ref,
			Posts:     []wire.SubPostV2{{MembershipLeafIndex: c.Membership.LeafIndex, Post: n.Post, NumUnits: n.Units}},
		}},
	}
	a.NiPosts[0].Membership.Nodes = c.Membership.Nodes
	if c.Previous != nil {
		a.PreviousATXs = []wire.ATXID{*c.Previous}
	} else {
		a.Initial = &wire.InitialAtxPartsV2{CommitmentATX: *c.Commitment, Post: *c.Initial}
	}
	return a
}
