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

// importer accepts keys that are stored elsewhere, too (ADR 0025).
type importer struct {
	*Holder
	recipient keyfile.Recipient
}

// serveImports subscribes to the subjects of the Kubernetes operator.
func (h *Holder) serveImports(ctx context.Context) error {
	recipient, err := keyfile.NewRecipient()
	if err != nil {
		return err
	}
	im := importer{h, recipient}
	// One at a time: a key must not be stored under two names.
	queue := bus.Queue{Length: 64, Full: actor.Reject, Bytes: queueBytes}
	_, e1 := bus.Serve(ctx, h.deps.Bus, contract.AdmitIdentity(h.cfg.Replica), queue, im.importKey)
	_, e2 := bus.Serve(ctx, h.deps.Bus, contract.RetireIdentity(h.cfg.Replica), queue, im.retire)
	_, e3 := bus.Serve(ctx, h.deps.Bus, contract.Network(), queue, h.describeNetwork)
	return errors.Join(e1, e2, e3)
}

func (h *Holder) describeNetwork(context.Context, contract.None) (contract.NetworkReply, error) {
	n := &h.cfg.Network
	return contract.NetworkReply{HRP: n.HRP, LabelsPerUnit: n.Post.LabelsPerUnit, Clock: n.Clock(), LayersPerEpoch: n.LayersPerEpoch, Poet: n.Poet}, nil
}

// importKey leaves leases to runRebalancing, which acquires those of many identities at once.
func (im importer) importKey(ctx context.Context, r contract.AdmitRequest) (reply contract.AdmitReply, err error) {
	if err := cmp.Or(im.checkKeyName(r.Name), im.scheduler.CheckOptions(&r.Options)); err != nil {
		return reply, err
	}
	history, err := records.HistoryOf(ctx, im.deps.DB, r.Node)
	if err != nil {
		return reply, err
	}
	file, err := im.keyFile(r.NamedIdentity, &history)
	if err != nil {
		return reply, err
	}
	if file != nil && file.Name == r.Name && !read.AwaitsHandover(history.Retired) {
		// Also while signing is suspended: a new database needs the options before it resumes.
		if err := im.scheduler.SaveOptions(ctx, r.Node, r.Name, &r.Options); err != nil {
			return reply, err
		}
		im.add(*file)
		return contract.AdmitReply{Admitted: true}, im.checkSigning()
	}
	if history.Retired != "" && !read.AwaitsHandover(history.Retired) {
		return reply, bus.Errorf(bus.Conflict, "the identity is retired: %s", history.Retired)
	}
	ticket, err := im.ticket(ctx, &history)
	if err != nil || r.Handover == nil || r.Handover.Ticket != ticket {
		return contract.AdmitReply{Ticket: ticket, Recipient: im.recipient.Public()}, err
	}
	return contract.AdmitReply{Admitted: true}, im.accept(ctx, &r, &history, file)
}

// keyFile returns the present or retired one, or nil. It fails if name or key belong to another file.
func (im importer) keyFile(id contract.NamedIdentity, history *records.History) (*keyfile.Identity, error) {
	if name := cmp.Or(im.Name(id.Node), history.KeyFile, id.Name); name != id.Name {
		return nil, bus.Errorf(bus.Conflict, "the node has this key as %s, not %s; use that name", name, id.Name)
	}
	file, err := keyfile.Read(im.cfg.Dir, id.Name)
	if errors.Is(err, fs.ErrNotExist) || err == nil && keyfile.Retired(im.cfg.Dir, file) {
		file, err = keyfile.Read(im.cfg.Dir, id.Name+keyfile.RetiredSuffix)
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, err
	case file.Key.NodeID() != id.Node:
		return nil, bus.Errorf(bus.Conflict, "the node's file %s has the key of %s; use that key, or another name", file.Name, file.Key.NodeID())
	}
	return &file, nil
}

func (h *Holder) checkSigning() error {
	if err := h.Stalled(); err != nil {
		return bus.Errorf(bus.Conflict, "%v", err)
	}
	return nil
}

func (im importer) ticket(ctx context.Context, history *records.History) (string, error) {
	if err := im.checkSigning(); err != nil {
		return "", err
	}
	stamp, err := im.installation.Stamp(ctx)
	return history.Ticket(stamp), err
}

// accept writes the key file last: a process that finds it signs.
func (im importer) accept(ctx context.Context, r *contract.AdmitRequest, history *records.History, old *keyfile.Identity) error {
	key, err := im.recipient.Open(r.Handover.Key)
	if err != nil || key.NodeID() != r.Node {
		return bus.Errorf(bus.BadRequest, "expected the key of %s, sealed for this process", r.Node)
	}
	doc, err := im.recordsOf(r, history)
	if err != nil {
		return err
	}
	if err := im.scheduler.SaveOptions(ctx, r.Node, r.Name, &r.Options); err != nil {
		return err
	}
	if doc != nil {
		if err := records.Import(ctx, im.deps.DB, doc); err != nil {
			return err
		}
	}
	file := keyfile.Identity{Name: r.Name, Key: key}
	if old == nil {
		err = keyfile.Store(im.cfg.Dir, file)
	} else {
		err = atomicfile.Rename(im.cfg.Dir, old.Name, file.Name)
	}
	if err == nil {
		im.add(file)
	}
	return err
}

// recordsOf returns what to import; nil for a new key, because imports delay all signatures.
func (im importer) recordsOf(r *contract.AdmitRequest, history *records.History) (doc *records.Document, err error) {
	doc = &records.Document{Identity: r.Node}
	if raw, genesis := r.Handover.Records, im.cfg.Network.Genesis.ID(); len(raw) > 0 {
		if doc, err = records.Parse(raw, genesis[:]); err != nil {
			return nil, bus.Errorf(bus.BadRequest, "%v", err)
		}
	}
	switch {
	case doc.Identity != r.Node:
		return nil, bus.Errorf(bus.BadRequest, "the records are of %s, expected %s", doc.Identity, r.Node)
	case !r.Handover.Complete || history.NewerThan(doc):
		layer := im.cfg.Network.Clock().LayerAt(im.deps.Now())
		doc.AddQuarantine(guard.LostUntil(layer, im.cfg.Network.Epoch(layer)), "handed over without complete records")
	case len(r.Handover.Records) == 0 && history.Retired == "":
		return nil, nil
	}
	return doc, nil
}

func (im importer) retire(ctx context.Context, id contract.NamedIdentity) (reply contract.RetireReply, err error) {
	history, err := records.HistoryOf(ctx, im.deps.DB, id.Node)
	if err != nil {
		return reply, err
	}
	if id.Name == "" || cmp.Or(im.Name(id.Node), history.KeyFile) != id.Name {
		return reply, bus.Errorf(bus.NotFound, "identity %s has no key file %s on this node", id.Node, id.Name)
	}
	if err := im.checkSigning(); err != nil {
		return reply, err
	}
	genesis := im.cfg.Network.Genesis.ID()
	raw, err := records.Export(ctx, im.deps.DB, genesis[:], id.Node, im.deps.Now())
	if err != nil {
		return reply, err
	}
	if history, err = records.HistoryOf(ctx, im.deps.DB, id.Node); err != nil {
		return reply, err
	}
	reply.Since = history.RetiredSince
	if reply.Records, err = records.Compact(raw, genesis[:], reply.Since); err != nil {
		return reply, err
	}
	file, err := im.keyFile(id, &history)
	if file != nil {
		err = atomicfile.Rename(im.cfg.Dir, file.Name, id.Name+keyfile.RetiredSuffix)
	}
	return reply, cmp.Or(err, im.scheduler.CancelTasks(ctx, id.Node))
}
