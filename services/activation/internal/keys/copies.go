package keys

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// runCopying exchanges key files with the replicas that have the same transfer secret, until ctx ends. So they need no
// common volume (docs/design/signing.md).
func (h *Holder) runCopying(ctx context.Context) error {
	if h.cfg.TransferSecret == "" || h.cfg.Identities == "" {
		return nil
	}
	recipient, err := keyfile.NewRecipient()
	if err != nil {
		return err
	}
	var known keyGaps
	for h.cfg.LeaseTimer().Sleep(ctx, h.cfg.TTL()/5) == nil {
		health.Report(ctx, h.deps.Log, "copying keys between replicas", h.copyKeys(ctx, recipient, &known))
	}
	return nil
}

// keyGaps is how the keys of the running replicas differ.
type keyGaps struct {
	// sets has a hash for each distinct set of keys, in ascending order.
	sets []wire.Hash32
	// missing are the keys in these sets that this replica lacks.
	missing []wire.NodeID
}

// updateGaps reads the identities of the replicas only if they have changed.
func (h *Holder) updateGaps(ctx context.Context, gaps *keyGaps) error {
	sets, err := store.Query[wire.Hash32](ctx, h.deps.DB, statement("key_sets")).All()
	if err != nil {
		return err
	}
	if slices.Equal(sets, gaps.sets) {
		gaps.missing = slices.DeleteFunc(gaps.missing, h.HasKey)
		return nil
	}
	joinedByHash, err := store.Map[wire.Hash32, []byte](ctx, h.deps.DB, statement("keys_of_members"))
	if err != nil {
		return err
	}
	*gaps = keyGaps{sets: slices.SortedFunc(maps.Keys(joinedByHash), wire.Compare)}
	for _, joined := range joinedByHash {
		for id := range slices.Chunk(joined, len(wire.NodeID{})) {
			if !h.HasKey(wire.NodeID(id)) {
				gaps.missing = append(gaps.missing, wire.NodeID(id))
			}
		}
	}
	return nil
}

// copyKeys sends the keys that other replicas lack, and requests the keys that this replica lacks.
func (h *Holder) copyKeys(ctx context.Context, recipient keyfile.Recipient, gaps *keyGaps) error {
	err := h.updateGaps(ctx, gaps)
	if err != nil {
		return err
	}
	if replicasDiffer := len(gaps.sets) > 1; replicasDiffer {
		err = h.sendKeys(ctx, recipient)
	}
	if len(gaps.missing) > 0 {
		err = errors.Join(err, h.receiveKeys(ctx, recipient, gaps.missing))
	}
	return err
}

// sendKeys answers the open requests of other replicas with sealed key files. A failure does not stop the others.
func (h *Holder) sendKeys(ctx context.Context, self keyfile.Recipient) error {
	type request struct{ Recipient, Identities []byte }
	requests, err := store.Query[request](ctx, h.deps.DB, statement("open_requests"), self.Public()).All()
	if err != nil {
		return err
	}
	var errs []error
	for _, r := range requests {
		files := h.filesOf(r.Identities)
		if len(files) == 0 {
			continue
		}
		sealed, err := h.cfg.TransferSecret.SealCopies(r.Recipient, files)
		if err == nil {
			err = store.Exec(ctx, h.deps.DB, statement("answer_request"), r.Recipient, sealed)
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// filesOf reads the key files that this replica has of some identities. A key whose file was removed or replaced is
// left out.
func (h *Holder) filesOf(ids []byte) (files []keyfile.Identity) {
	for chunk := range slices.Chunk(ids, len(wire.NodeID{})) {
		var id wire.NodeID
		copy(id[:], chunk)
		if !h.HasKey(id) {
			continue
		}
		if file, err := keyfile.Read(h.cfg.Identities, h.Name(id)); err == nil && file.Key.NodeID() == id {
			files = append(files, file)
		}
	}
	return files
}

// receiveKeys leaves a request for the missing keys, and stores the keys that have arrived for its previous request. A
// key that cannot be stored does not stop the others.
func (h *Holder) receiveKeys(ctx context.Context, recipient keyfile.Recipient, missing []wire.NodeID) error {
	sealed, err := store.Query[[]byte](ctx, h.deps.DB, statement("request_keys"), recipient.Public(), missing,
		h.cfg.Replica).One()
	if err != nil || sealed == nil {
		return err
	}
	files, firstErr := recipient.Open(h.cfg.TransferSecret, sealed)
	var stored []keyfile.Identity
	for _, file := range files {
		if h.HasKey(file.Key.NodeID()) {
			continue
		}
		if err := h.storeCopy(file); err != nil {
			firstErr = cmp.Or(firstErr, err)
			continue
		}
		stored = append(stored, file)
	}
	h.add(stored...)
	if len(stored) > 0 {
		h.deps.Log.Info("keys copied from another replica", "identities", len(stored))
	}
	return firstErr
}

// storeCopy writes a key file from another replica. It never replaces a file.
func (h *Holder) storeCopy(file keyfile.Identity) error {
	if err := h.checkKeyName(file.Name); err != nil {
		return err
	}
	stored, err := h.readKeyFile(contract.NamedIdentity{Node: file.Key.NodeID(), Name: file.Name})
	if err != nil || stored != nil {
		return err
	}
	return keyfile.Store(h.cfg.Identities, file)
}
