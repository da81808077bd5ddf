package engine

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// VerifyHare reports whether a signature in hare's domain is valid.
func (c *core) VerifyHare(id wire.NodeID, body []byte, sig wire.EdSignature) bool {
	return c.deps.Verifier.Verify(signing.Hare, id, body, sig)
}

// IsMalicious reports whether an identity is known to be malicious.
func (c *core) IsMalicious(id wire.NodeID) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.index.Excluded(id)
}

// ATX returns an ATX from the index of its target epoch.
func (c *core) ATX(target wire.EpochID, id wire.ATXID) (atxcache.Entry, bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if entry := c.index.Epoch(target).Get(&id); entry != nil {
		return *entry, true
	}
	return atxcache.Entry{}, false
}

// Heights returns the heights of the identities' ATXs for a target epoch, as far as they
// are indexed.
func (c *core) Heights(target wire.EpochID, identities []wire.NodeID) (out []uint64) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for _, id := range identities {
		if entry := c.index.Epoch(target).First(id); entry != nil {
			out = append(out, entry.Height())
		}
	}
	return out
}

// ReportMalfeasance marks an identity as malicious that has equivocated in hare, and submits the proof to activation.
// Its ballots retain their weight until a restart, as in the whole network (spec 06 §9.15).
func (c *core) ReportMalfeasance(ctx context.Context, proof *wire.MalfeasanceProof) {
	node := proof.Data.MaliciousID()
	c.mu.Lock()
	c.index.SetMalicious(node)
	c.mu.Unlock()
	c.submitProof(ctx, proof)
}

// AggregatedHash is this node's opinion on a layer and all below it, with which the state
// applied it; zero if it has not.
func (c *core) AggregatedHash(ctx context.Context, layer wire.LayerID) (wire.Hash32, error) {
	if layer == c.genesis {
		return wire.HashATXList(nil), nil
	}
	return c.deps.DB.AggregatedHash(ctx, layer)
}

// LocalATXs returns the ATXs of local identities that target an epoch, which it loads if necessary.
func (c *core) LocalATXs(
	ctx context.Context, target wire.EpochID, ids []wire.NodeID,
) (map[wire.NodeID]atxcache.Entry, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	if err := c.index.load(ctx, target); err != nil {
		return nil, err
	}
	out := make(map[wire.NodeID]atxcache.Entry, len(ids))
	c.mu.RLock()
	defer c.mu.RUnlock()
	for _, id := range ids {
		if entry := c.index.Epoch(target).First(id); entry != nil {
			out[id] = *entry
		}
	}
	return out, nil
}

// Candidates returns all ATXs of a loaded target epoch, and the malicious identities with the times
// of their proofs.
func (c *core) Candidates(target wire.EpochID) (atxcache.View, map[wire.NodeID]int64) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.index.Epoch(target).View(), c.index.Proofs()
}

// UnknownATXs returns those ids that are no stored ATXs for an epoch. It fails while the epoch is not in memory.
func (c *core) UnknownATXs(epoch wire.EpochID, ids []wire.ATXID) ([]wire.ATXID, error) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	known := c.index.Epoch(epoch)
	if known == nil || epoch >= c.index.end() { // it may be loading
		return nil, fmt.Errorf("the ATXs for epoch %d are not in memory", epoch)
	}
	return known.Missing(ids), nil
}

// honestSlots returns the slots of an ATX by the set of all known ATXs. The lock is held.
func (c *core) honestSlots(epoch wire.EpochID, weight uint64) uint32 {
	p, total := &c.params, c.index.Epoch(epoch).Weight()
	minWeight := network.MinWeight(p.Tortoise.MinimalActiveSetWeight, epoch)
	slots, _ := proposal.Slots(weight, minWeight, total, p.LayerAverageSize, p.LayersPerEpoch) // or there are none
	return slots
}

// submitProof sends a proof to activation, which stores and publishes it. If that fails
// the next start submits it again, from its row.
func (c *core) submitProof(ctx context.Context, proof *wire.MalfeasanceProof) {
	r, err := bus.Request(ctx, c.deps.Bus, contract.ReportMalfeasance(), *proof)
	if err != nil || r.Action == validation.Reject {
		c.deps.Log.Error("malfeasance proof not accepted", telemetry.KeySmesher, proof.Data.MaliciousID(),
			telemetry.KeyReason, r.Rule, telemetry.KeyErr, err)
	}
}
