package lease

import (
	"context"
	"fmt"
	"maps"
	"slices"
)

// batchSize is the number of leases that one statement moves. It takes a small part of the shortest trust window.
const batchSize = 1000

// moveInBatches changes the rows of leases. However many they are, the heartbeats go on.
func (h *Holder) moveInBatches(ctx context.Context, names []string, move func(batch []string) error) error {
	for batch := range slices.Chunk(names, batchSize) {
		// The table keeps its old revision if the statement fails, or if a failover loses its commit.
		h.revision = unknownRevision
		if err := move(batch); err != nil {
			return err
		}
		if err := h.heartbeatIfDue(ctx); err != nil {
			return err
		}
	}
	return nil
}

// acquireAwaited must follow a heartbeat, whose expiry and trust window the new leases share.
func (h *Holder) acquireAwaited(ctx context.Context) error {
	names := h.awaitedNames()
	if len(names) == 0 {
		return nil
	}
	mustBeFreeFor := h.lag()
	if h.isReluctant() { // a lease that is only offered is never free for that long
		mustBeFreeFor = h.cfg.TTL()
	}
	available, err := h.tables.available(ctx, names, mustBeFreeFor)
	if err != nil {
		return fmt.Errorf("acquire leases: %w", err)
	}
	err = h.moveInBatches(ctx, available, func(batch []string) error {
		acquired, err := h.tables.acquire(ctx, batch, mustBeFreeFor)
		if err != nil {
			return fmt.Errorf("acquire leases: %w", err)
		}
		h.hold(acquired)
		h.report(Acquired, acquired)
		return nil
	})
	if err == nil {
		h.markContested(names)
	}
	return err
}

func (h *Holder) awaits(name string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	_, ok := h.awaited[name]
	return ok
}

func (h *Holder) awaitedNames() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Collect(maps.Keys(h.awaited))
}

func (h *Holder) hold(acquired map[string]Term) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for name, term := range acquired {
		delete(h.awaited, name)
		h.held[name] = term
	}
}

// markContested notes which leases an attempt has not acquired.
func (h *Holder) markContested(attempted []string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, name := range attempted {
		if h.held[name] == 0 {
			h.awaited[name] = attempt{contested: true}
		}
	}
}

// withdraw ends the requests for some leases, or for all without names. It returns the leases that were held.
func (h *Holder) withdraw(names []string) map[string]Term {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(names) == 0 {
		names = slices.Collect(maps.Keys(h.held))
		clear(h.awaited)
	}
	withdrawn := make(map[string]Term)
	for _, name := range names {
		delete(h.awaited, name)
		if term, ok := h.held[name]; ok {
			delete(h.held, name)
			withdrawn[name] = term
		}
	}
	return withdrawn
}

// release frees leases in the table. They must not be held.
func (h *Holder) release(ctx context.Context, terms map[string]Term) error {
	return h.moveInBatches(ctx, slices.Sorted(maps.Keys(terms)), func(batch []string) error {
		if err := h.tables.release(ctx, batch, terms); err != nil {
			return fmt.Errorf("release leases: %w", err)
		}
		return nil
	})
}

// finishResigning releases what the table still has for a holder that requests nothing. No heartbeat may follow if it
// fails, so that these leases expire instead.
func (h *Holder) finishResigning(ctx context.Context) error {
	if h.countRequested() > 0 || h.revision != unknownRevision {
		return nil
	}
	strays, err := h.compareWithTable(ctx)
	if err != nil {
		return fmt.Errorf("release leases: %w", err)
	}
	return h.release(ctx, strays)
}
