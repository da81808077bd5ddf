package signedhistory

import (
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// EpochATXs implements fetch.Store.
func (h *History) EpochATXs(publish wire.EpochID) (fetch.IDs, error) {
	return fetch.IDsOf(h.atxs[publish]), nil
}

// MaliciousIDs implements fetch.Store.
func (h *History) MaliciousIDs() (fetch.IDs, error) { return fetch.IDsOf[wire.NodeID](nil), nil }

// Ballots implements fetch.Store.
func (h *History) Ballots(layer wire.LayerID) ([]wire.BallotID, error) { return h.ballots[layer], nil }

// AggregatedHashes implements fetch.Store.
func (h *History) AggregatedHashes([]wire.LayerID) (map[wire.LayerID]wire.Hash32, error) {
	return nil, nil
}

// Certificates implements fetch.Store.
func (h *History) Certificates(wire.LayerID) ([]fetch.CertificateRow, error) { return nil, nil }

// Certificate implements fetch.Store.
func (h *History) Certificate(wire.LayerID, wire.BlockID) ([]byte, error) { return nil, nil }

// Parts implements fetch.Store.
func (h *History) Parts(_ wire.Hint, keys []wire.Hash32, offset, length int) (map[wire.Hash32]fetch.Part, error) {
	parts := make(map[wire.Hash32]fetch.Part)
	for _, key := range keys {
		if raw, ok := h.objects[key]; ok {
			parts[key] = fetch.Part{Size: len(raw), Data: raw[min(offset, len(raw)):min(offset+length, len(raw))]}
		}
	}
	return parts, nil
}
