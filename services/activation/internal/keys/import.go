package keys

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/backup"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// serveImports subscribes to the subjects for keys that are stored elsewhere, too (docs/design/signing.md).
func (h *Holder) serveImports(ctx context.Context) error {
	// One at a time: a key must not be stored under two names.
	queue := bus.Queue{Length: 64, Bytes: queueBytes}
	_, e1 := bus.Serve(ctx, h.deps.Bus, contract.ImportKey(h.cfg.Replica), queue, h.importKey)
	_, e2 := bus.Serve(ctx, h.deps.Bus, contract.RetireIdentity(h.cfg.Replica), queue, h.retire)
	return errors.Join(e1, e2)
}

// importKey imports a key if the request brings it with the current ticket. Otherwise the reply says what the node
// needs. For a key that is imported already, it only updates the options. It leaves the lease to runRebalancing, which
// acquires many leases at once.
func (h *Holder) importKey(
	ctx context.Context, r contract.ImportKeyRequest,
) (reply contract.ImportKeyReply, err error) {
	options := r.Options
	const noStoredOption = "" // only the requested schedule is checked here
	options.Schedule = schedule.Imported(options.Schedule, noStoredOption)
	if err := cmp.Or(h.checkKeyName(r.Name), h.scheduler.CheckOptions(&options)); err != nil {
		return reply, err
	}
	file, err := h.readKeyFile(r.NamedIdentity)
	if err != nil {
		return reply, err
	}
	record, stamp, err := h.guard.Record(ctx, r.Node)
	if err != nil {
		return reply, err
	}
	if err := h.checkImport(r.NamedIdentity, &record); err != nil {
		return reply, bus.Errorf(bus.Conflict, "%v", err)
	}
	switch {
	case file != nil && record.State().Works():
		reply.Imported = true
	case record != signing.Record{} && record.State().Works(): // only the file is lost, so the ticket is empty
		reply.KeyMissing = true
	default:
		reply.Ticket = ticketOf(stamp, &record)
	}

	switch {
	case r.DryRun:
		return reply, nil
	case reply.Imported:
		if err := h.saveOptions(ctx, &r); err != nil {
			return reply, err
		}
		h.add(*file)
	case r.KeyTransfer != nil && r.KeyTransfer.Ticket == reply.Ticket:
		return contract.ImportKeyReply{Imported: true}, h.importSealedKey(ctx, &r, &record, file != nil)
	}
	return reply, nil
}

// checkImport returns why the node refuses a key, whatever its ticket.
func (h *Holder) checkImport(id contract.NamedIdentity, record *signing.Record) error {
	switch {
	case record.Reason == signing.Malicious:
		return guard.ErrMalicious
	case *record == signing.Record{}:
		return h.backups.CheckNewKey(id.Name, id.Node)
	}
	return nil
}

func (h *Holder) saveOptions(ctx context.Context, r *contract.ImportKeyRequest) error {
	stored, err := read.ScheduleOf(ctx, h.deps.DB, r.Node)
	if err != nil {
		return err
	}
	options := r.Options
	options.Schedule = schedule.Imported(options.Schedule, stored.Option)
	return h.scheduler.SaveOptions(ctx, r.Node, r.Name, &options)
}

// ticketOf is valid for one directory of keys, and until the identity's state changes. All identities that are new
// here have the same ticket.
func ticketOf(stamp string, r *signing.Record) string {
	sum := wire.Sum(fmt.Appendf(nil, "%s/%d", stamp, r.Since))
	return hex.EncodeToString(sum[:8])
}

// readKeyFile reads the key file of an identity, or returns nil. It fails if the name or the key is in another file.
func (h *Holder) readKeyFile(id contract.NamedIdentity) (*keyfile.Identity, error) {
	if name := cmp.Or(h.Name(id.Node), id.Name); name != id.Name {
		return nil, bus.Errorf(bus.Conflict, "the node has this key as %s, not %s; use that name", name, id.Name)
	}
	switch file, err := keyfile.Read(h.cfg.Identities, id.Name); {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, err
	case file.Key.NodeID() != id.Node:
		return nil, bus.Errorf(bus.Conflict, "the node's file %s has the key of %s; use that key, or another name",
			file.Name, file.Key.NodeID())
	default:
		return &file, nil
	}
}

// importSealedKey opens a sealed key, updates the identity's signing record and options, and then stores and loads the
// key.
func (h *Holder) importSealedKey(
	ctx context.Context, r *contract.ImportKeyRequest, record *signing.Record, hasFile bool,
) error {
	sent := r.KeyTransfer
	statement := keyfile.Statement{Ticket: sent.Ticket, Records: sent.Records, Generated: sent.Generated}
	key, err := cmp.Or(h.cfg.TransferSecret, keyfile.SecretIn(h.cfg.Identities)).Open(sent.Key, statement)
	if err != nil {
		return bus.Errorf(bus.BadRequest, "%v", err)
	}
	if key.NodeID() != r.Node {
		return bus.Errorf(bus.BadRequest, "expected the key of %s, got the key of %s", r.Node, key.NodeID())
	}
	if err := h.applyStatement(ctx, r.Node, statement, record); err != nil {
		return asBusError(err)
	}
	if err := h.saveOptions(ctx, r); err != nil {
		return err
	}
	file := keyfile.Identity{Name: r.Name, Key: key}
	if !hasFile {
		if err := keyfile.Store(h.cfg.Identities, file); err != nil {
			return err
		}
	}
	h.add(file)
	return nil
}

// applyStatement updates the signing record by what the operator states about a key: that it is new, that no other node
// signs with it, or what it has signed elsewhere. The commands for a stopped node do the same.
func (h *Holder) applyStatement(
	ctx context.Context, id wire.NodeID, s keyfile.Statement, record *signing.Record,
) error {
	switch {
	case s.Ticket == "": // only the key file was missing
		return nil
	case s.Generated && *record == signing.Record{}:
		return h.guard.Generated(ctx, id)
	case len(s.Records) == 0:
		return h.guard.Resume(ctx, id)
	}
	doc, err := records.Parse(s.Records, &h.cfg.Network)
	if err != nil {
		return bus.Errorf(bus.BadRequest, "%v", err)
	}
	if doc.Identity != id {
		return bus.Errorf(bus.BadRequest, "the records are for %s, expected %s", doc.Identity, id)
	}
	// The worker of a halted identity restarts with the imported progress.
	defer h.scheduler.StopWorkers(ctx, []wire.NodeID{id})
	if !doc.Stale {
		return h.transfer.Import(ctx, doc)
	}
	if err := h.transfer.Restore(ctx, backup.Identity{Name: id.String(), Records: *doc}); err != nil {
		return err
	}
	return h.guard.Resume(ctx, id)
}

// retire exports an identity. One that cannot be exported is retired without records.
func (h *Holder) retire(ctx context.Context, id contract.NamedIdentity) (reply contract.RetireReply, err error) {
	name, err := h.nameOf(ctx, id.Node)
	if err != nil {
		return reply, err
	}
	if id.Name == "" || name != id.Name {
		return reply, bus.Errorf(bus.NotFound, "identity %s has no key file %s on this node", id.Node, id.Name)
	}
	reply.Records, reply.Since, err = h.transfer.Export(ctx, id.Node)
	if errors.Is(err, guard.ErrIncomplete) {
		var record signing.Record
		record, err = h.guard.Retire(ctx, id.Node)
		reply.Since = time.UnixMicro(record.Since)
	}
	if err != nil {
		return reply, err
	}
	return reply, h.scheduler.CancelTasks(ctx, id.Node)
}

// nameOf returns the name of an identity's key file, also if this process has not loaded it; empty if there is none.
func (h *Holder) nameOf(ctx context.Context, id wire.NodeID) (name string, err error) {
	if name = h.Name(id); name != "" {
		return name, nil
	}
	return store.Query[string](ctx, h.deps.DB, statement("key_file"), id).One()
}
