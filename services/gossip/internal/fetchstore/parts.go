package fetchstore

import (
	"context"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/blob"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// kind describes the objects of a hint.
type kind struct {
	// size is the length of a key in bytes. Requests have zeros after it.
	size int
	read func(ctx context.Context, q store.Querier, keys [][]byte, r blob.Range) ([]blob.Part, error)
}

// kindOf returns the kind of a hint; false if the hint is unknown.
func kindOf(hint wire.Hint) (kind, bool) {
	switch hint {
	case wire.HintATX:
		return kind{len(wire.ATXID{}), activation.ATXBlobs}, true
	case wire.HintPoet:
		return kind{len(wire.Hash32{}), activation.PoETBlobs}, true
	case wire.HintMalfeasance:
		return kind{len(wire.NodeID{}), activation.ProofBlobs}, true
	case wire.HintActiveSet:
		return kind{len(wire.Hash32{}), consensus.ActiveSetBlobs}, true
	case wire.HintBallot:
		return kind{len(wire.BallotID{}), consensus.BallotBlobs}, true
	case wire.HintBlock:
		return kind{len(wire.BlockID{}), state.BlockBlobs}, true
	case wire.HintTX:
		return kind{len(wire.TransactionID{}), state.TransactionBlobs}, true
	case wire.HintProposal:
		return kind{len(wire.ProposalID{}), consensus.ProposalBlobs}, true
	default:
		return kind{}, false
	}
}

// Parts implements fetch.Store.
func (r *request) Parts(hint wire.Hint, keys []wire.Hash32, offset, length int) (map[wire.Hash32]fetch.Part, error) {
	k, ok := kindOf(hint)
	if !ok {
		return nil, fetch.ErrUnknownHint
	}
	parts, err := k.read(r.ctx, r.db, k.keys(keys), blob.Range{Offset: offset, Length: length})
	if err != nil {
		return nil, err
	}
	out := make(map[wire.Hash32]fetch.Part, len(parts))
	for _, p := range parts {
		var key wire.Hash32
		copy(key[:], p.Key)
		out[key] = fetch.Part{Size: p.Size, Data: p.Data}
	}
	return out, nil
}

// keys returns the keys as the database has them. Requested hashes with other bytes after the key
// match nothing, because the caller finds results by the whole hash.
func (k kind) keys(hashes []wire.Hash32) [][]byte {
	return slicesx.Map(hashes, func(h *wire.Hash32) []byte { return h[:k.size] })
}
