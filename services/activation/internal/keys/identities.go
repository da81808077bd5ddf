package keys

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

func (h *Holder) serveIdentities(ctx context.Context) error {
	queue := bus.Queue{Length: 64}
	_, e1 := bus.Serve(ctx, h.deps.Bus, contract.AddIdentity(h.cfg.Replica), queue, h.addIdentity)
	_, e2 := bus.Serve(ctx, h.deps.Bus, contract.ExportIdentity(h.cfg.Replica), queue, h.exportIdentity)
	_, e3 := bus.Serve(ctx, h.deps.Bus, contract.SaveKeys(h.cfg.Replica), queue, h.saveKeys)
	return errors.Join(e1, e2, e3)
}

// addIdentity loads a key file, and creates it before if requested.
func (h *Holder) addIdentity(ctx context.Context, r contract.AddIdentityRequest) (contract.IdentityReply, error) {
	var reply contract.IdentityReply
	dir := h.cfg.Identities
	if err := cmp.Or(h.checkKeyName(r.Name), h.scheduler.CheckOptions(r.Options)); err != nil {
		return reply, err
	}
	if r.Create {
		if err := h.createKey(ctx, r.Name); err != nil {
			return reply, bus.Errorf(bus.BadRequest, "%v", err)
		}
	}
	found, err := keyfile.Load(dir)
	if err != nil {
		return reply, bus.Errorf(bus.BadRequest, "%v", err)
	}
	i := slices.IndexFunc(found, func(f keyfile.Identity) bool { return f.Name == r.Name })
	if i < 0 {
		return reply, bus.Errorf(bus.BadRequest, "key file %q not found", r.Name)
	}
	if err := h.scheduler.SaveOptions(ctx, found[i].Key.NodeID(), r.Name, r.Options); err != nil {
		return reply, err
	}
	h.add(found[i])
	reply.Node = found[i].Key.NodeID()
	return reply, h.rebalance(ctx)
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

// createKey generates a key, tells the guard that it has no history, and only then writes its file.
func (h *Holder) createKey(ctx context.Context, name string) error {
	found, err := keyfile.Load(h.cfg.Identities)
	if err != nil && !errors.Is(err, keyfile.ErrNoKeys) {
		return err
	}
	if slices.ContainsFunc(found, func(f keyfile.Identity) bool { return f.Name == name }) {
		return errors.New("that key file already exists") // the guard must not record a key that is never stored
	}
	if h.hasName(name) {
		return errors.New(`that name belongs to a key whose file was removed; use another name, ` +
			`or run "smeshery identity save-keys"`)
	}
	var seed [32]byte
	if _, err := rand.Read(seed[:]); err != nil {
		return err
	}
	key := signing.NewKey(seed)
	if err := h.guard.Generated(ctx, key.NodeID()); err != nil {
		return err
	}
	return keyfile.Store(h.cfg.Identities, keyfile.Identity{Name: name, Key: key})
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
