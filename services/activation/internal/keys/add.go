package keys

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// addIdentities loads key files, or creates them. It returns an error only if it has added none.
func (h *Holder) addIdentities(
	ctx context.Context, r contract.AddIdentitiesRequest,
) (reply contract.AddIdentitiesReply, _ error) {
	for _, name := range r.Names {
		if err := h.checkKeyName(name); err != nil {
			return reply, err
		}
	}
	if err := h.scheduler.CheckOptions(r.Options); err != nil {
		return reply, err
	}
	keys, err := h.keysToAdd(ctx, &r)
	if err != nil {
		return reply, bus.Errorf(bus.BadRequest, "%v", err)
	}
	stored, err := h.storeIdentities(ctx, keys, &r)
	if stored == 0 {
		return reply, err
	}
	h.add(keys[:stored]...)
	reply.Nodes = idsOf(keys[:stored])
	if err := cmp.Or(err, h.rebalance(ctx)); err != nil {
		reply.Failure = err.Error()
	}
	return reply, nil
}

// keysToAdd returns the keys of a request. The guard knows that the new ones have no history.
func (h *Holder) keysToAdd(ctx context.Context, r *contract.AddIdentitiesRequest) ([]keyfile.Identity, error) {
	hasFile, err := h.scanNames()
	switch {
	case err != nil:
		return nil, err
	case r.Create:
		return h.generateKeys(ctx, r.Names, hasFile)
	}
	keys := make([]keyfile.Identity, len(r.Names))
	for i, name := range r.Names {
		if !hasFile[name] {
			return nil, fmt.Errorf("key file %q not found", name)
		}
		if keys[i], err = keyfile.Read(h.cfg.Identities, name); err != nil {
			return nil, err
		}
	}
	return keys, nil
}

// scanNames returns the names of the key files. It fails if the directory would stop the next start.
func (h *Holder) scanNames() (map[string]bool, error) {
	h.files.mu.Lock()
	defer h.files.mu.Unlock()
	names, faults := h.files.scanner.Scan(time.Now())
	if len(faults) > 0 {
		return nil, faults[0]
	}
	return setOfNames(names), nil
}

// generateKeys checks all names first, because the guard should not record a key that is never stored.
func (h *Holder) generateKeys(
	ctx context.Context, names []string, isTaken map[string]bool,
) ([]keyfile.Identity, error) {
	h.mu.Lock()
	isLoaded := setOfNames(h.names)
	h.mu.Unlock()
	keys := make([]keyfile.Identity, len(names))
	for i, name := range names {
		switch {
		case isTaken[name]:
			return nil, fmt.Errorf("%s already exists", name)
		case isLoaded[name]:
			return nil, fmt.Errorf(`%s belongs to a key whose file was removed; use another name, `+
				`or run "smeshery identity save-keys"`, name)
		}
		isTaken[name] = true
		var seed [32]byte
		_, _ = rand.Read(seed[:]) // never fails
		keys[i] = keyfile.Identity{Name: name, Key: signing.NewKey(seed)}
	}
	return keys, h.guard.Generated(ctx, idsOf(keys)...)
}

// storeIdentities stores the file and the options of one identity after the other. It returns how many have both.
func (h *Holder) storeIdentities(
	ctx context.Context, keys []keyfile.Identity, r *contract.AddIdentitiesRequest,
) (stored int, _ error) {
	for i, file := range keys {
		if r.Create {
			if err := keyfile.Store(h.cfg.Identities, file); err != nil {
				return i, bus.Errorf(bus.BadRequest, "%v", err)
			}
		}
		if err := h.scheduler.SaveOptions(ctx, file.Key.NodeID(), file.Name, r.Options); err != nil {
			return i, err
		}
	}
	return len(keys), nil
}

func idsOf(keys []keyfile.Identity) []wire.NodeID {
	return slicesx.Map(keys, func(file *keyfile.Identity) wire.NodeID { return file.Key.NodeID() })
}

func setOfNames(names map[wire.NodeID]string) map[string]bool {
	set := make(map[string]bool, len(names))
	for name := range maps.Values(names) {
		set[name] = true
	}
	return set
}
