package validator

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

// checkCopied retires local identities whose ATXs another node signed. A repeat changes nothing.
func (v *Validator) checkCopied(ctx context.Context, items []intake.Item, outcomes []atx.Outcome) error {
	for i := range outcomes {
		out := &outcomes[i]
		stored := out.Effects != nil && out.Effects.Row != nil && v.deps.Keys.HasKey(out.Effects.Row.NodeID)
		if !stored && !errors.Is(out.Err, atx.ErrLocalDoublePublish) && !errors.Is(out.Err, atx.ErrLocalWrongPrevious) {
			continue
		}
		m, err := atx.Decode(items[i].Blob, v.cfg.Network.ATXVersions)
		if err != nil {
			return err
		}
		if err := v.deps.Keys.RetireCopied(ctx, m, !items[i].Source.Sync); err != nil {
			return err
		}
	}
	return nil
}
