package engine

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Opinion counts all votes up to a layer and returns this node's votes for a ballot in
// it, with the mesh hash for a proposal (spec 06 §6.4, §6.6).
func (e *Engine) Opinion(ctx context.Context, layer wire.LayerID) (*wire.Opinion, wire.Hash32, error) {
	if err := e.index.load(ctx, e.params.Epoch(layer)); err != nil {
		return nil, wire.Hash32{}, err
	}
	e.mu.Lock()
	e.evict(e.tortoise.Tally(layer))
	opinion, err := e.tortoise.EncodeVotes(layer, e.bases...)
	verified := e.tortoise.Verified()
	e.mu.Unlock()
	if err != nil {
		return nil, wire.Hash32{}, fmt.Errorf("encode votes for layer %d: %w", layer, err)
	}
	hash, err := e.meshHash(ctx, layer, verified)
	if err != nil {
		e.deps.Log.Warn("reading mesh hash failed; proposals have none", telemetry.KeyLayer, layer,
			telemetry.KeyErr, err)
		hash = wire.Hash32{}
	}
	return opinion, hash, nil
}

// meshHash identifies the state on which the blocks of a layer would be executed; zero if
// that is not settled. It is settled if the tortoise has verified the layers before the last hdist, and hare has an
// output for each later one.
func (e *Engine) meshHash(ctx context.Context, layer, verified wire.LayerID) (wire.Hash32, error) {
	mustBeVerified := e.genesis
	if back := wire.LayerID(e.params.Tortoise.Hdist) + 1; layer > back {
		mustBeVerified = max(layer-back, e.genesis)
	}
	if verified < mustBeVerified {
		return wire.Hash32{}, nil
	}
	if required := int(layer-1) - int(mustBeVerified); required > 0 {
		found, err := e.deps.DB.ValidOutputs(ctx, mustBeVerified+1, layer-1)
		if err != nil || found < required {
			return wire.Hash32{}, err
		}
	}
	return e.AggregatedHash(ctx, layer-1)
}
