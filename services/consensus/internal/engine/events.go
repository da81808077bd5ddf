package engine

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// emitTx adds events to the outbox.
func (e *Engine) emitTx(ctx context.Context, tx db.Queries, bodies ...events.Body) error {
	out := make([]contract.Outgoing, 0, len(bodies))
	for _, body := range bodies {
		o, err := events.New(contract.ConsensusService, e.deps.Now(), "", body)
		if err != nil {
			return err
		}
		out = append(out, o)
	}
	return tx.Emit(ctx, out...)
}
