package storage

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/pkg/wire"
)

// availabilityChange says that an identity's PoST data can no longer be used, or can be used again.
type availabilityChange struct {
	Node       wire.NodeID
	Commitment wire.ATXID
	// UnavailableReason is empty if the data is available again.
	UnavailableReason string
}

// publishAvailability returns the changes that operators have not been told yet. For each loss of data it adds an event
// to the outbox, in the transaction that has found the loss.
func publishAvailability(ctx context.Context, tx pgx.Tx) ([]availabilityChange, error) {
	changes, err := store.Query[availabilityChange](ctx, tx, statement("report_availability")).All()
	if err != nil {
		return nil, err
	}
	var messages []contract.Outgoing
	for _, change := range changes {
		if change.UnavailableReason == "" {
			continue
		}
		now := time.Now()
		eventID := fmt.Sprintf("%s/%d", change.Node, now.UnixNano())
		message, err := events.New(contract.ActivationService, now, eventID,
			&events.InitFailed{Node: change.Node, Commitment: change.Commitment, Error: change.UnavailableReason})
		if err != nil {
			return nil, err
		}
		messages = append(messages, message)
	}
	return changes, outbox.AddTx(ctx, tx, messages...)
}

// notifyAvailability logs committed changes, and wakes the outbox for their events.
func (ctl *Controller) notifyAvailability(changes []availabilityChange) {
	for _, change := range changes {
		if change.UnavailableReason == "" {
			ctl.log.Info("PoST data is available again", "smesher", change.Node)
		} else {
			ctl.log.Error("PoST data is not available", "smesher", change.Node, "err", change.UnavailableReason)
		}
	}
	if len(changes) > 0 && ctl.cfg.NotifyOutbox != nil {
		ctl.cfg.NotifyOutbox()
	}
}
