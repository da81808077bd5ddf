package activation

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

var optionsSQL = statement("options")

// OptionsOf reads the options of an identity; they are zero if none were set.
func OptionsOf(ctx context.Context, q store.Querier, id wire.NodeID) (o contract.IdentityOptions, err error) {
	var coinbase []byte
	err = q.QueryRow(ctx, optionsSQL, id[:]).Scan(&o.Units, &coinbase, &o.Placement, &o.Schedule, &o.Shrink,
		&o.Deletable)
	if err != nil {
		return o, fmt.Errorf("read options of identity: %w", err)
	}
	if coinbase != nil {
		o.Coinbase = (*wire.Address)(coinbase)
	}
	return o, nil
}
