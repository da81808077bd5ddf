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
func (e *Engine) VerifyHare(id wire.NodeID, body []byte, sig wire.EdSignature) bool {
	return e.deps.Verifier.Verify(signing.Hare, id, body, sig)
}

// IsMalicious reports whether an identity is known to be malicious.
func (e *Engine) IsMalicious(id wire.NodeID) bool {
	e.mu.RLock()
	defer e.mu.RUnlock()
	return e.index.Excluded(id)
}

// ATX returns an ATX from the index of its target epoch.
func (e *Engine) ATX(target wire.EpochID, id wire.ATXID) (atxcache.Entry, bool) {
	e.mu.RLock()
	defer e.mu.RUnlock()
	if entry := e.index.Epoch(target).Get(&id); entry != nil {
		return *entry, true
	}
	return atxcache.Entry{}, false
}

// Heights returns the heights of the identities' ATXs for a target epoch, as far as they
// are indexed.
func (e *Engine) Heights(target wire.EpochID, identities []wire.NodeID) (out []uint64) {
	e.mu.RLock()
	defer e.mu.RUnlock()
	for _, id := range identities {
		if entry := e.index.Epoch(target).First(id); entry != nil {
			out = append(out, entry.Height())
		}
	}
	return out
}

// ReportMalfeasance marks an identity as malicious that has equivocated in hare, and submits the proof to activation.
// Its ballots keep their weight until a restart, as in the whole network (spec 06 §9.15).
func (e *Engine) ReportMalfeasance(ctx context.Context, proof *wire.MalfeasanceProof) {
	node := proof.Data.MaliciousID()
	e.mu.Lock()
	e.index.SetMalicious(node)
	e.mu.Unlock()
	e.submitProof(ctx, proof)
}

// AggregatedHash is this node's opinion on a layer and all below it, with which the state
// applied it; zero if it has not.
func (e *Engine) AggregatedHash(ctx context.Context, layer wire.LayerID) (wire.Hash32, error) {
	if layer == e.genesis {
		return wire.HashATXList(nil), nil
	}
	return e.deps.DB.AggregatedHash(ctx, layer)
}

// LocalATXs returns the ATXs of local identities that target an epoch, which it loads if necessary.
func (e *Engine) LocalATXs(
	ctx context.Context, target wire.EpochID, ids []wire.NodeID,
) (map[wire.NodeID]atxcache.Entry, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	if err := e.index.load(ctx, target); err != nil {
		return nil, err
	}
	out := make(map[wire.NodeID]atxcache.Entry, len(ids))
	e.mu.RLock()
	defer e.mu.RUnlock()
	for _, id := range ids {
		if entry := e.index.Epoch(target).First(id); entry != nil {
			out[id] = *entry
		}
	}
	return out, nil
}

// Candidates returns all ATXs of a loaded target epoch, and the malicious identities with the times
// of their proofs.
func (e *Engine) Candidates(target wire.EpochID) (atxcache.View, map[wire.NodeID]int64) {
	e.mu.RLock()
	defer e.mu.RUnlock()
	return e.index.Epoch(target).View(), e.index.Proofs()
}

// UnknownATXs returns those ids that are no stored ATXs for an epoch. It fails while the epoch is not in memory.
func (e *Engine) UnknownATXs(epoch wire.EpochID, ids []wire.ATXID) ([]wire.ATXID, error) {
	e.mu.RLock()
	defer e.mu.RUnlock()
	known := e.index.Epoch(epoch)
	if known == nil || epoch >= e.index.firstUnloaded() { // it may be loading
		return nil, fmt.Errorf("the ATXs for epoch %d are not in memory", epoch)
	}
	return known.Missing(ids), nil
}

// honestSlots returns the slots of an ATX by the set of all known ATXs. The caller holds mu.
func (e *Engine) honestSlots(epoch wire.EpochID, weight uint64) uint32 {
	total := e.index.Epoch(epoch).Weight()
	minWeight := network.MinWeight(e.params.Tortoise.MinimalActiveSetWeight, epoch)
	// After an error there are no slots.
	slots, _ := proposal.Slots(weight, minWeight, total, e.params.LayerAverageSize, e.params.LayersPerEpoch)
	return slots
}

// hasEpoch reports whether the index has a target epoch, which may still be loading.
func (e *Engine) hasEpoch(target wire.EpochID) bool {
	e.mu.RLock()
	defer e.mu.RUnlock()
	return e.index.Epoch(target) != nil
}

// lookUp adds IDs to a set, as found or as missing. It appends the index's numbers of the found ATXs to numbers.
func (e *Engine) lookUp(ids []wire.ATXID, set *resolved, numbers []uint32) []uint32 {
	e.mu.RLock()
	defer e.mu.RUnlock()
	return e.index.Epoch(set.Epoch).Resolve(ids, &set.List, numbers)
}

// submitProof sends a proof to activation, which stores and publishes it. If that fails
// the next start submits it again, from its row.
func (e *Engine) submitProof(ctx context.Context, proof *wire.MalfeasanceProof) {
	r, err := bus.Request(ctx, e.deps.Bus, contract.ReportMalfeasance(), *proof)
	if err != nil || r.Action == validation.Reject {
		e.deps.Log.Error("malfeasance proof not accepted", telemetry.KeySmesher, proof.Data.MaliciousID(),
			telemetry.KeyReason, r.Rule, telemetry.KeyErr, err)
	}
}
