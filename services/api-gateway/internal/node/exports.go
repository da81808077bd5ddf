package node

import (
	"context"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ExportFinal calls export with the layers from one to another. It fails with FailedPrecondition unless the node has
// all of them, and they are final. With from 0 they begin with the node's history. Without to they end with the last
// final layer, which must be recent.
func (n *Node) ExportFinal(
	ctx context.Context, from wire.LayerID, to *wire.LayerID, export func(state.Range) error,
) error {
	now, err := n.Status(ctx)
	if err != nil {
		return err
	}
	layers := state.Range{From: from, To: now.Final}
	if to != nil {
		layers.To = *to
	}
	endsTooEarly := to == nil && !n.isFinalRecent(&now)
	if endsTooEarly || max(layers.From, layers.To) > now.Final {
		return incomplete("only the layers up to %d are final, because %s. Try again later, or end the export there "+
			"(smeshery reward export --to layer:%[1]d)", now.Final, n.whyNotFinal(&now))
	}
	if err := n.checkHistory(ctx, layers); err != nil {
		return err
	}
	if err := export(layers); err != nil {
		return err
	}
	after, err := n.Finality(ctx, n.DB)
	if err == nil && after.Final < layers.To {
		return incomplete("the layers after %d were reverted in the meantime", after.Final)
	}
	return err
}

func incomplete(format string, args ...any) error {
	return status.Error(codes.FailedPrecondition, "the rewards are not complete: "+fmt.Sprintf(format, args...))
}

// isFinalRecent reports whether only the last few layers are not final, as in any healthy network.
func (n *Node) isFinalRecent(now *Status) bool {
	const usualLag = 2
	maxLag := wire.LayerID(n.Network.Tortoise.Hdist + usualLag)
	return now.Synced && now.SilentSince == 0 && now.Current <= now.Final+maxLag
}

func (n *Node) whyNotFinal(now *Status) string {
	switch {
	case !now.Synced:
		return "the node is not synced"
	case now.SilentSince > 0:
		return "a third or more of the network's weight is silent"
	case n.isFinalRecent(now):
		return fmt.Sprintf("the current layer is %d, and a layer is final only after later layers confirm it",
			now.Current)
	default:
		return fmt.Sprintf("the network has not confirmed the %d layers since", now.Current-now.Final)
	}
}

// checkHistory fails if some of the layers were asked for that lie before the node's checkpoint.
func (n *Node) checkHistory(ctx context.Context, layers state.Range) error {
	start, err := state.FirstApplied(ctx, n.DB)
	if err != nil || start <= n.Network.FirstEffectiveGenesis() {
		return err
	}
	beginsBefore := layers.From > 0 && layers.From <= start
	endsBefore := layers.To > 0 && layers.To < start
	if beginsBefore || endsBefore {
		return incomplete("the node started from a checkpoint, and has none before layer %d. "+
			"Start the export there (smeshery reward export --from layer:%[1]d)", start+1)
	}
	return nil
}
