package lease

import (
	"context"
	"fmt"
	"time"
)

// unknownRevision makes the next heartbeat compare the held leases with the table.
const unknownRevision = ""

// lag returns by how much the holder lags behind the database's clock. So the leases of a holder that is impaired, or
// offers them, have expired for all others, except for those that lag too.
func (h *Holder) lag() time.Duration {
	isImpaired := h.cfg.Impaired != nil && h.cfg.Impaired()
	if isImpaired || h.offers() {
		return h.cfg.TTL()
	}
	return 0
}

// Heartbeat is Renew without moving any lease, for a process that does not know yet which leases it will request.
func (h *Holder) Heartbeat(ctx context.Context) error {
	h.renewing.Lock()
	defer h.renewing.Unlock()
	_, err := h.heartbeat(ctx)
	return err
}

// heartbeat renews all leases. Their new trust window begins only when the lost ones are dropped.
func (h *Holder) heartbeat(ctx context.Context) (strays map[string]Term, _ error) {
	start := h.cfg.now()
	lag := h.lag()
	if lag > 0 { // another process may have the leases before the reply arrives
		start = instant{}
		h.trustFrom(start)
	}
	revision, err := h.tables.heartbeat(ctx, h.cfg.TTL()-lag)
	if err == nil && revision != h.revision {
		strays, err = h.compareWithTable(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("renew leases: %w", err)
	}
	h.trustFrom(start)
	return strays, nil
}

func (h *Holder) trustFrom(start instant) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.trustStart = start
}

// heartbeatIfDue keeps the held leases while many others move. It leaves strays to the next Renew.
func (h *Holder) heartbeatIfDue(ctx context.Context) error {
	h.mu.Lock()
	isDue := h.cfg.now().since(h.trustStart) >= h.cfg.RenewInterval
	h.mu.Unlock()
	mayRenew := h.countRequested() > 0 && h.cfg.Able() == nil
	if !isDue || !mayRenew {
		return nil
	}
	_, err := h.heartbeat(ctx)
	return err
}

// compareWithTable drops the held leases that the table lacks, and returns the leases that only the table has.
func (h *Holder) compareWithTable(ctx context.Context) (strays map[string]Term, _ error) {
	h.revision = unknownRevision
	stored, revision, err := h.tables.leases(ctx)
	if err != nil {
		return nil, err
	}
	lost, strays := h.dropLost(stored)
	if len(lost) > 0 {
		h.recordLoss()
	}
	h.report(Lost, lost)
	if len(strays) == 0 {
		h.revision = revision
	}
	return strays, nil
}

// dropLost awaits the held leases again that are not stored under their terms.
func (h *Holder) dropLost(stored map[string]Term) (lost, strays map[string]Term) {
	h.mu.Lock()
	defer h.mu.Unlock()
	lost = difference(h.held, stored)
	for name := range lost {
		delete(h.held, name)
		h.awaited[name] = attempt{}
	}
	return lost, difference(stored, h.held)
}

// difference returns the leases of a that b lacks, or has under another term.
func difference(a, b map[string]Term) map[string]Term {
	onlyInA := make(map[string]Term)
	for name, term := range a {
		if b[name] != term {
			onlyInA[name] = term
		}
	}
	return onlyInA
}
