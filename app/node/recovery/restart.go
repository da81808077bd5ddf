package recovery

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	readconsensus "github.com/smeshery/smeshery/internal/domain/read/consensus"
	readstate "github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/state"
)

// maxPause is the most missed layers that a standalone network counts and applies. By default they are 100 minutes.
const maxPause = 1000

// activationEpochs is how many epochs after its registration with a PoET an identity can vote.
const activationEpochs = 2

// Restart lets a standalone network continue at a new effective genesis, with the state that it has
// (docs/design/consensus.md).
type Restart struct {
	// First is the first layer after the restart.
	First wire.LayerID
	// lastUsed is the last layer that was executed or has a ballot.
	lastUsed wire.LayerID
}

// PlanRestart returns the restart that a standalone network needs now, if it needs one. n.Restored must be the restored
// layer of the database.
func PlanRestart(
	ctx context.Context, db store.Querier, n *network.Params, now time.Time,
) (_ Restart, needed bool, _ error) {
	executed, err := readstate.LastExecuted(ctx, db)
	if err != nil {
		return Restart{}, false, err
	}
	voted, err := readconsensus.LastBallotLayer(ctx, db)
	if err != nil {
		return Restart{}, false, err
	}
	current := n.Clock().LayerAt(now)
	restart := Restart{First: n.FirstLayer(n.Epoch(current) + activationEpochs), lastUsed: max(executed, voted)}
	// Short runs execute empty layers without any vote, so that the pauses between them add up for the next ballot.
	lastActive := min(executed, voted)
	hasPaused := current > max(lastActive, n.EffectiveGenesis())+maxPause
	clockWasAhead := n.Restored > restart.First
	keepsHistory := restart.First > restart.lastUsed+1
	return restart, (hasPaused || clockWasAhead) && keepsHistory, nil
}

// Apply stores the restart in one transaction. ownerURL has the credentials of the database's owner. No service may
// run.
func (r Restart) Apply(ctx context.Context, ownerURL string, n *network.Params) error {
	conn, err := store.Connect(ctx, ownerURL)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(context.WithoutCancel(ctx)) }()
	return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		if err := store.RequireDurable(ctx, tx); err != nil {
			return err
		}
		if err := consensus.RestartTx(ctx, tx, n, r.lastUsed, r.First); err != nil {
			return err
		}
		return state.RestartTx(ctx, tx, n, r.First)
	})
}
