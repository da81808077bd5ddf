package state

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Genesis is the start of the state.
type Genesis struct {
	// ID is the genesis id of the network.
	ID wire.Hash20
	// Restored is the layer of the restored checkpoint; 0 without one.
	Restored wire.LayerID
}

// ReadGenesis reads the genesis; false before the first start.
func ReadGenesis(ctx context.Context, q store.Querier) (g Genesis, found bool, err error) {
	return store.Query[Genesis](ctx, q, statement("genesis")).Find()
}

// LastExecuted returns the last layer that the state has executed, or else the layer of its first accounts; 0 before
// the first start. It is before the effective genesis if a standalone network has just restarted.
func LastExecuted(ctx context.Context, q store.Querier) (wire.LayerID, error) {
	return store.Query[wire.LayerID](ctx, q, statement("last_executed")).One()
}

// Rules are those with which the history was validated. Each is empty if it is not stored.
type Rules struct {
	// Post has the PoST parameters. Unlike Settings, they are also stored with a snapshot or a checkpoint.
	Post, Settings string
	// Layer is the last applied one, and Epoch the last one with an ATX.
	Layer wire.LayerID
	Epoch wire.EpochID
}

// ReadRules reads the rules.
func ReadRules(ctx context.Context, q store.Querier) (Rules, error) {
	return store.Query[Rules](ctx, q, statement("rules")).One()
}
