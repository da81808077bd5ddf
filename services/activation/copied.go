package activation

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/services/activation/internal/metrics"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

// checkCopied retires local identities whose ATXs another node signed. A repeat changes nothing.
func (w *working) checkCopied(ctx context.Context, items []intake.Item, outcomes []atx.Outcome) error {
	for i := range outcomes {
		out := &outcomes[i]
		stored := out.Effects != nil && out.Effects.Row != nil && w.guard.HasKey(out.Effects.Row.NodeID)
		if !stored && !errors.Is(out.Err, atx.ErrLocalDoublePublish) && !errors.Is(out.Err, atx.ErrLocalWrongPrevious) {
			continue
		}
		m, err := atx.Decode(items[i].Blob, w.cfg.Network.ATXVersions)
		if err != nil {
			return err
		}
		if err := w.retireCopied(ctx, m, !items[i].Source.Sync); err != nil {
			return err
		}
	}
	return nil
}

func (w *working) retireCopied(ctx context.Context, m *atx.Message, gossiped bool) error {
	id := m.NodeID()
	request := signing.Request(signing.SignATXv2{ATX: m.V2})
	if m.V1 != nil {
		request = signing.SignATXv1{ATX: m.V1}
	}
	var copied bool
	err := store.InTx(ctx, w.deps.DB, func(tx pgx.Tx) (err error) {
		if copied, err = w.guard.RetireCopied(ctx, tx, id, request, gossiped); err != nil || !copied {
			return err
		}
		event, err := events.New(contract.ActivationService, w.deps.Now(), fmt.Sprintf("%s/%s", id, m.ID), &events.IdentityCopied{Node: id})
		if err != nil {
			return err
		}
		return outbox.AddTx(ctx, tx, event)
	})
	if copied && err == nil {
		w.metrics.Retired.WithLabelValues(metrics.Copied).Inc()
		w.deps.Log.Error("identity retired: another node signs with its key", telemetry.KeySmesher, id, telemetry.KeyATX, m.ID)
	}
	return err
}
