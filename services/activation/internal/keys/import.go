package keys

import (
	"cmp"
	"context"
	"errors"
	"io/fs"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/keyfile"
	read "github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/keys/records"
)

// serveImports subscribes to the subjects for keys that are stored elsewhere, too (ADR 0025).
func (h *Holder) serveImports(ctx context.Context) error {
	// One at a time: a key must not be stored under two names.
	queue := bus.Queue{Length: 64, Full: actor.Reject, Bytes: queueBytes}
	_, e1 := bus.Serve(ctx, h.deps.Bus, contract.ImportKey(h.cfg.Replica), queue, h.importKey)
	_, e2 := bus.Serve(ctx, h.deps.Bus, contract.RetireIdentity(h.cfg.Replica), queue, h.retire)
	return errors.Join(e1, e2)
}

// importKey leaves leases to runRebalancing, which acquires those of many identities at once.
func (h *Holder) importKey(
	ctx context.Context, r contract.ImportKeyRequest,
) (reply contract.ImportKeyReply, err error) {
	if err := cmp.Or(h.checkKeyName(r.Name), h.scheduler.CheckOptions(&r.Options)); err != nil {
		return reply, err
	}
	history, err := records.HistoryOf(ctx, h.deps.DB, r.Node)
	if err != nil {
		return reply, err
	}
	file, err := h.keyFile(r.NamedIdentity, &history)
	if err != nil {
		return reply, err
	}
	if file != nil && file.Name == r.Name && !read.AwaitsKeyTransfer(history.Retired) {
		if r.DryRun {
			return contract.ImportKeyReply{Imported: true}, nil
		}
		// Also while signing is suspended: a new database needs the options before it resumes.
		if err := h.scheduler.SaveOptions(ctx, r.Node, r.Name, &r.Options); err != nil {
			return reply, err
		}
		h.add(*file)
		return contract.ImportKeyReply{Imported: true}, h.checkSigning()
	}
	if history.Retired != "" && !read.AwaitsKeyTransfer(history.Retired) {
		return reply, bus.Errorf(bus.Conflict, "the identity is retired: %s", history.Retired)
	}
	ticket, err := h.ticket(ctx, &history)
	if err != nil || r.DryRun || r.KeyTransfer == nil || r.KeyTransfer.Ticket != ticket {
		return contract.ImportKeyReply{Ticket: ticket}, err
	}
	return contract.ImportKeyReply{Imported: true}, h.accept(ctx, &r, &history, file)
}

// keyFile returns the present or retired one, or nil. It fails if name or key belong to another file.
func (h *Holder) keyFile(id contract.NamedIdentity, history *records.History) (*keyfile.Identity, error) {
	if name := cmp.Or(h.Name(id.Node), history.KeyFile, id.Name); name != id.Name {
		return nil, bus.Errorf(bus.Conflict, "the node has this key as %s, not %s; use that name", name, id.Name)
	}
	file, err := keyfile.Read(h.cfg.Dir, id.Name)
	if errors.Is(err, fs.ErrNotExist) || err == nil && keyfile.Retired(h.cfg.Dir, file) {
		file, err = keyfile.Read(h.cfg.Dir, id.Name+keyfile.RetiredSuffix)
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, err
	case file.Key.NodeID() != id.Node:
		return nil, bus.Errorf(bus.Conflict, "the node's file %s has the key of %s; use that key, or another name",
			file.Name, file.Key.NodeID())
	}
	return &file, nil
}

func (h *Holder) checkSigning() error {
	if err := h.Stalled(); err != nil {
		return bus.Errorf(bus.Conflict, "%v", err)
	}
	return nil
}

func (h *Holder) ticket(ctx context.Context, history *records.History) (string, error) {
	if err := h.checkSigning(); err != nil {
		return "", err
	}
	stamp, err := h.installation.Stamp(ctx)
	return history.Ticket(stamp), err
}

// accept writes the key file last: a process that finds it signs.
func (h *Holder) accept(
	ctx context.Context, r *contract.ImportKeyRequest, history *records.History, old *keyfile.Identity,
) error {
	t := r.KeyTransfer
	key, err := h.cfg.TransferSecret.Open(t.Key, keyfile.Statement{
		Ticket: t.Ticket, Records: t.Records, Complete: t.Complete,
	})
	if err != nil {
		return bus.Errorf(bus.BadRequest, "%v", err)
	}
	if key.NodeID() != r.Node {
		return bus.Errorf(bus.BadRequest, "expected the key of %s, got that of %s", r.Node, key.NodeID())
	}
	doc, err := h.recordsOf(r, history)
	if err != nil {
		return err
	}
	if err := h.scheduler.SaveOptions(ctx, r.Node, r.Name, &r.Options); err != nil {
		return err
	}
	if doc != nil {
		if err := records.Import(ctx, h.deps.DB, doc); err != nil {
			return err
		}
	}
	file := keyfile.Identity{Name: r.Name, Key: key}
	if old == nil {
		err = keyfile.Store(h.cfg.Dir, file)
	} else {
		err = atomicfile.Rename(h.cfg.Dir, old.Name, file.Name)
	}
	if err == nil {
		h.add(file)
	}
	return err
}

// recordsOf returns what to import; nil for a new key, because imports delay all signatures.
func (h *Holder) recordsOf(r *contract.ImportKeyRequest, history *records.History) (doc *records.Document, err error) {
	doc = &records.Document{Identity: r.Node}
	if raw, genesis := r.KeyTransfer.Records, h.cfg.Network.Genesis.ID(); len(raw) > 0 {
		if doc, err = records.Parse(raw, genesis[:]); err != nil {
			return nil, bus.Errorf(bus.BadRequest, "%v", err)
		}
	}
	switch {
	case doc.Identity != r.Node:
		return nil, bus.Errorf(bus.BadRequest, "the records are of %s, expected %s", doc.Identity, r.Node)
	case !r.KeyTransfer.Complete || history.NewerThan(doc):
		layer := h.cfg.Network.Clock().LayerAt(h.deps.Now())
		doc.AddQuarantine(guard.LostUntil(layer, h.cfg.Network.Epoch(layer)), "handed over without complete records")
	case len(r.KeyTransfer.Records) == 0 && history.Retired == "":
		return nil, nil
	}
	return doc, nil
}

func (h *Holder) retire(ctx context.Context, id contract.NamedIdentity) (reply contract.RetireReply, err error) {
	history, err := records.HistoryOf(ctx, h.deps.DB, id.Node)
	if err != nil {
		return reply, err
	}
	if id.Name == "" || cmp.Or(h.Name(id.Node), history.KeyFile) != id.Name {
		return reply, bus.Errorf(bus.NotFound, "identity %s has no key file %s on this node", id.Node, id.Name)
	}
	if err := h.checkSigning(); err != nil {
		return reply, err
	}
	genesis := h.cfg.Network.Genesis.ID()
	raw, err := records.Export(ctx, h.deps.DB, genesis[:], id.Node, h.deps.Now())
	if err != nil {
		return reply, err
	}
	if history, err = records.HistoryOf(ctx, h.deps.DB, id.Node); err != nil {
		return reply, err
	}
	reply.Since = history.RetiredSince
	if reply.Records, err = records.Compact(raw, genesis[:], reply.Since); err != nil {
		return reply, err
	}
	file, err := h.keyFile(id, &history)
	if file != nil {
		err = atomicfile.Rename(h.cfg.Dir, file.Name, id.Name+keyfile.RetiredSuffix)
	}
	return reply, cmp.Or(err, h.scheduler.CancelTasks(ctx, id.Node))
}
