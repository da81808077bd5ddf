package keys

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
)

// runCopying exchanges key files with the replicas that have the same transfer secret, until ctx ends. So they need no
// common volume (ADR 0068).
func (h *Holder) runCopying(ctx context.Context) error {
	if h.cfg.TransferSecret == "" || h.cfg.Identities == "" {
		return nil
	}
	recipient, err := keyfile.NewRecipient()
	for err == nil && h.cfg.LeaseTimer().Sleep(ctx, h.cfg.TTL()/5) == nil {
		if err := h.copyKeys(ctx, recipient); err != nil && ctx.Err() == nil {
			h.deps.Log.Warn("copying keys between replicas failed; retrying", telemetry.KeyErr, err)
		}
	}
	return err
}

func (h *Holder) copyKeys(ctx context.Context, recipient keyfile.Recipient) error {
	copies, err := read.CountKeys(ctx, h.deps.DB)
	if err != nil {
		return err
	}
	var missing [][]byte
	var needed bool
	for id, replicas := range copies.Loaded {
		if !h.HasKey(id) {
			missing = append(missing, id[:])
		} else if replicas < copies.Replicas {
			needed = true
		}
	}
	if needed {
		err = h.sendKeys(ctx, recipient)
	}
	if len(missing) > 0 {
		err = errors.Join(err, h.receiveKeys(ctx, recipient, missing))
	}
	return err
}

// sendKeys answers the requests of other replicas.
func (h *Holder) sendKeys(ctx context.Context, self keyfile.Recipient) error {
	type request struct{ recipient, identities []byte }
	requests, err := store.Query[request](ctx, h.deps.DB, statement("open_requests"), self.Public()).
		Into(func(r *request) []any { return []any{&r.recipient, &r.identities} }).All()
	for _, r := range requests {
		files := h.filesOf(r.identities)
		if len(files) == 0 {
			continue
		}
		sealed, failed := h.cfg.TransferSecret.SealCopies(r.recipient, files)
		if failed == nil {
			_, failed = h.deps.DB.Exec(ctx, statement("answer_request"), r.recipient, sealed)
		}
		err = errors.Join(err, failed)
	}
	return err
}

// filesOf reads the key files that this replica has of some identities. A key whose file was removed is left out.
func (h *Holder) filesOf(ids []byte) (files []keyfile.Identity) {
	for chunk := range slices.Chunk(ids, len(wire.NodeID{})) {
		var id wire.NodeID
		copy(id[:], chunk)
		if !h.HasKey(id) {
			continue
		}
		if file, err := keyfile.Read(h.cfg.Identities, h.Name(id)); err == nil {
			files = append(files, file)
		}
	}
	return files
}

// receiveKeys requests keys, and stores those that have arrived.
func (h *Holder) receiveKeys(ctx context.Context, recipient keyfile.Recipient, missing [][]byte) error {
	sealed, err := store.Query[[]byte](ctx, h.deps.DB, statement("request_keys"), recipient.Public(), missing,
		h.cfg.Replica).One()
	if sealed == nil {
		return err
	}
	files, err := recipient.Open(h.cfg.TransferSecret, sealed)
	files = slices.DeleteFunc(files, func(file keyfile.Identity) bool {
		if h.HasKey(file.Key.NodeID()) {
			return true
		}
		failed := h.storeCopy(file)
		err = cmp.Or(err, failed)
		return failed != nil
	})
	h.add(files...)
	if len(files) > 0 {
		h.deps.Log.Info("keys copied from another replica", "identities", len(files))
	}
	return err
}

// storeCopy never replaces a file.
func (h *Holder) storeCopy(file keyfile.Identity) error {
	if err := h.checkKeyName(file.Name); err != nil {
		return err
	}
	stored, err := h.keyFile(contract.NamedIdentity{Node: file.Key.NodeID(), Name: file.Name})
	if err != nil || stored != nil {
		return err
	}
	return keyfile.Store(h.cfg.Identities, file)
}
