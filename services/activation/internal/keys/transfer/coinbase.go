package transfer

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/domain/backup"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/coinbases"
)

// archiveCoinbase returns the node's coinbase for a backup; nil if it was never set through the API.
func (t Transfer) archiveCoinbase(ctx context.Context) (*backup.Coinbase, error) {
	change, err := coinbases.OfNode(ctx, t.DB)
	if err != nil || change == nil {
		return nil, err
	}
	saved := &backup.Coinbase{Changed: change.Time}
	if change.Coinbase != nil {
		saved.Address = address.Text(t.Network.HRP, *change.Coinbase)
	}
	if change.Configured != (wire.Address{}) {
		saved.Configured = address.Text(t.Network.HRP, change.Configured)
	}
	return saved, nil
}

// RestoreCoinbase sets the node's coinbase to that of a backup, unless it was changed later. It accepts nil.
func (t Transfer) RestoreCoinbase(ctx context.Context, saved *backup.Coinbase) (err error) {
	if saved == nil {
		return nil
	}
	change := &coinbases.Change{Time: saved.Changed}
	if saved.Address != "" {
		change.Coinbase = new(wire.Address)
		*change.Coinbase, err = address.Parse(t.Network.HRP, saved.Address)
	}
	if err == nil && saved.Configured != "" {
		change.Configured, err = address.Parse(t.Network.HRP, saved.Configured)
	}
	if err != nil {
		return fmt.Errorf("coinbase of the node: %w", err)
	}
	_, err = coinbases.RestoreNode(ctx, t.DB, change)
	return err
}
