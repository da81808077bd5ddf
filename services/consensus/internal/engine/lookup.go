package engine

import (
	"context"

	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// BeaconOf returns an epoch's beacon, if it is known.
func (e *Engine) BeaconOf(epoch wire.EpochID) (wire.Beacon, bool) {
	return e.beacons.Beacon(epoch)
}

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
// Its ballots retain their weight until a restart, as in the whole network (spec 06 §9.15).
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
