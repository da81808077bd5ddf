package validator

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

// showLocalATXsToGuard shows the guard the ATXs of local identities that came from the network. A repeat changes
// nothing.
func (v *Validator) showLocalATXsToGuard(ctx context.Context, items []intake.Item, outcomes []atx.Outcome) error {
	genesis := v.cfg.Network.Genesis.ID()
	var seen []guard.Sighting
	for i := range outcomes {
		out := &outcomes[i]
		storedForLocal := out.Effects != nil && out.Effects.Row != nil && v.deps.Keys.HasKey(out.Effects.Row.NodeID)
		conflicts := errors.Is(out.Err, atx.ErrLocalDoublePublish) || errors.Is(out.Err, atx.ErrLocalWrongPrevious)
		if !storedForLocal && !conflicts {
			continue
		}
		decoded, err := atx.Decode(items[i].Blob, v.cfg.Network.ATXVersions)
		if err != nil {
			return err
		}
		request := signing.Request(signing.SignATXv2{ATX: decoded.V2})
		if decoded.V1 != nil {
			request = signing.SignATXv1{ATX: decoded.V1}
		}
		sighting := guard.Sighting{NodeID: decoded.NodeID(), Slot: request.Slot(), Gossiped: !items[i].Source.Sync}
		if sighting.Hash, err = signing.SigningHash(genesis[:], request); err != nil {
			return err
		}
		if v.deps.Keys.HasKey(sighting.NodeID) {
			seen = append(seen, sighting)
		}
	}
	return v.deps.Keys.Witness(ctx, seen...)
}
