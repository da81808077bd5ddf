package keys

import (
	"context"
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
)

// RetireCopied retires the identity of an ATX that the guard did not sign. gossiped means that the
// ATX was published just now. A repeat changes nothing.
func (k *Keyring) RetireCopied(ctx context.Context, m *atx.Message, gossiped bool) error {
	id := m.NodeID()
	request := signing.Request(signing.SignATXv2{ATX: m.V2})
	if m.V1 != nil {
		request = signing.SignATXv1{ATX: m.V1}
	}
	var copied bool
	err := store.InTx(ctx, k.deps.DB, func(tx pgx.Tx) (err error) {
		if copied, err = k.guard.RetireCopied(ctx, tx, id, request, gossiped); err != nil || !copied {
			return err
		}
		event, err := events.New(contract.ActivationService, k.deps.Now(), fmt.Sprintf("%s/%s", id, m.ID),
			&events.IdentityCopied{Node: id})
		if err != nil {
			return err
		}
		return outbox.AddTx(ctx, tx, event)
	})
	if copied && err == nil {
		k.deps.Metrics.Retired.WithLabelValues(metrics.Copied).Inc()
		k.deps.Log.Error("identity retired: another node signs with its key", telemetry.KeySmesher, id,
			telemetry.KeyATX, m.ID)
	}
	return err
}
