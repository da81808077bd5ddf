package monitor

import (
	"context"

	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// chain is what the rows show of the whole network. The zero value is a network that lacks nothing.
type chain struct {
	// lacksATXs is for the current epoch, and lacksNextATXs for the next one.
	lacksATXs, lacksNextATXs bool
	// lacksBallots is set if the current epoch has none so far.
	lacksBallots bool
	// waitsAtEmptyLayer is set if the state lags, and nobody has voted in the layer that it needs next.
	waitsAtEmptyLayer bool
	// verified is the last final layer with a block; zero if there is none.
	verified bootstrap.TrustedLayer
}

func readChain(ctx context.Context, q store.Querier, params *network.Params, layers node.Status) (c chain, err error) {
	if layers.Current <= params.EffectiveGenesis() {
		return c, nil
	}
	epoch := params.Epoch(layers.Current)
	if c.lacksATXs, err = lacksATXs(ctx, q, epoch); err != nil {
		return c, err
	}
	if c.lacksNextATXs, err = lacksATXs(ctx, q, epoch+1); err != nil {
		return c, err
	}
	if c.lacksBallots, err = lacksBallots(ctx, q, params.FirstLayer(epoch), layers.Current); err != nil {
		return c, err
	}
	if layers.Applied+problems.AppliedLag < layers.Current {
		if c.waitsAtEmptyLayer, err = lacksBallots(ctx, q, layers.Applied+1, layers.Applied+1); err != nil {
			return c, err
		}
	}
	c.verified, err = readVerified(ctx, q, layers.Final)
	return c, err
}

func lacksATXs(ctx context.Context, q store.Querier, target wire.EpochID) (bool, error) {
	count, err := activation.CountATXs(ctx, q, new(target-1))
	return count == 0, err
}

func lacksBallots(ctx context.Context, q store.Querier, first, last wire.LayerID) (bool, error) {
	found, err := consensus.HasBallots(ctx, q, first, last)
	return !found, err
}

func readVerified(ctx context.Context, q store.Querier, final wire.LayerID) (none bootstrap.TrustedLayer, _ error) {
	layer, err := consensus.LastValidUpTo(ctx, q, final)
	if err != nil || layer == 0 {
		return none, err
	}
	hashes, err := consensus.AggregatedHashes(ctx, q, layer, layer)
	if err != nil || wire.IsZero(hashes[layer]) {
		return none, err
	}
	return bootstrap.TrustedLayer{Layer: layer, Hash: hashes[layer]}, nil
}
