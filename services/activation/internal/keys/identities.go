package keys

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

func (h *Holder) serveIdentities(ctx context.Context) error {
	queue := bus.Queue{Length: 64}
	_, e1 := bus.Serve(ctx, h.deps.Bus, contract.AddIdentities(h.cfg.Replica), queue, h.addIdentities)
	_, e2 := bus.Serve(ctx, h.deps.Bus, contract.ExportIdentity(h.cfg.Replica), queue, h.exportIdentity)
	_, e3 := bus.Serve(ctx, h.deps.Bus, contract.SaveKeys(h.cfg.Replica), queue, h.saveKeys)
	return errors.Join(e1, e2, e3)
}

func (h *Holder) checkKeyName(name string) error {
	switch {
	case h.cfg.Identities == "":
		return bus.Errorf(bus.BadRequest, "no identities directory configured")
	case !keyfile.IsName(name):
		return bus.Errorf(bus.BadRequest, "key file name is %q, expected NAME.key without a directory", name)
	}
	return nil
}

// exportIdentity retires the identity before it reads the records. A repeat returns the same.
func (h *Holder) exportIdentity(
	ctx context.Context, r contract.ExportIdentityRequest,
) (contract.IdentityDocument, error) {
	if !h.HasKey(r.Node) {
		return contract.IdentityDocument{}, bus.Errorf(bus.NotFound, "this node lacks the key of identity %s", r.Node)
	}
	doc, _, err := h.transfer.Export(ctx, r.Node)
	if err != nil {
		return contract.IdentityDocument{}, asBusError(err)
	}
	return contract.IdentityDocument{Document: doc}, h.rebalance(ctx)
}

// asBusError marks the errors that are decisions of the guard.
func asBusError(err error) error {
	switch {
	case errors.Is(err, guard.ErrIncomplete), errors.Is(err, guard.ErrOutdated), errors.Is(err, guard.ErrMalicious):
		return bus.Errorf(bus.Conflict, "%v", err)
	default:
		return err
	}
}
