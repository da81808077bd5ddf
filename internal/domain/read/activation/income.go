package activation

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// EpochWeight has the sums over all ATXs of a target epoch.
type EpochWeight struct {
	Target        wire.EpochID
	Weight, Units float64
}

// EpochWeights reads the sums of a target epoch and of all later epochs, ascending.
func EpochWeights(ctx context.Context, q store.Querier, from wire.EpochID) ([]EpochWeight, error) {
	return store.Query[EpochWeight](ctx, q, statement("epoch_weights"), from).All()
}

// LocalATX is an ATX of a local identity.
type LocalATX struct {
	Node          wire.NodeID
	Target        wire.EpochID
	Weight, Ticks uint64
}

// LocalATXs reads at most some of the newest ATXs of each local identity, in any order.
func LocalATXs(ctx context.Context, q store.Querier, each int) ([]LocalATX, error) {
	return store.Query[LocalATX](ctx, q, statement("local_atxs"), each).All()
}

// PoetRound is a valid proof that a PoET returned.
type PoetRound struct {
	Poet   string
	Target wire.EpochID
	Ticks  uint64
}

// PoetRounds reads the rounds for a target epoch and all later epochs: the newest first, then by ticks.
func PoetRounds(ctx context.Context, q store.Querier, from wire.EpochID) ([]PoetRound, error) {
	return store.Query[PoetRound](ctx, q, statement("poet_rounds"), from).All()
}
