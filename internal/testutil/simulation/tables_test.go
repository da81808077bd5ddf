package simulation

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// served is what a node serves to peers, and compares with their lists (fetch.Store).
type served struct{ *node }

// EpochATXs implements fetch.Store.
func (s served) EpochATXs(publish wire.EpochID) (fetch.IDs, error) {
	defer s.net.lock()()
	var ids []wire.ATXID
	for _, r := range s.activations.atxs {
		if r.publish == publish {
			ids = append(ids, r.id)
		}
	}
	return fetch.IDsOf(ids), nil
}

// MaliciousIDs implements fetch.Store.
func (s served) MaliciousIDs() (fetch.IDs, error) {
	defer s.net.lock()()
	var ids []wire.NodeID
	for _, p := range s.activations.malicious {
		ids = append(ids, p.id)
	}
	return fetch.IDsOf(ids), nil
}

// Ballots implements fetch.Store.
func (s served) Ballots(layer wire.LayerID) ([]wire.BallotID, error) {
	return s.tables.BallotIDs(layer), nil
}

// retained refuses the layers that the node has pruned.
type retained struct{ served }

// Ballots implements fetch.Store.
func (r retained) Ballots(layer wire.LayerID) ([]wire.BallotID, error) {
	if r.tables.IsPruned(layer) {
		return nil, fetch.ErrPruned
	}
	return r.served.Ballots(layer)
}

// AggregatedHashes implements fetch.Store.
func (s served) AggregatedHashes(layers []wire.LayerID) (map[wire.LayerID]wire.Hash32, error) {
	hashes := make(map[wire.LayerID]wire.Hash32)
	for _, layer := range layers {
		if hash := s.aggregated(layer); !wire.IsZero(hash) {
			hashes[layer] = hash
		}
	}
	return hashes, nil
}

// Certificates implements fetch.Store.
func (s served) Certificates(layer wire.LayerID) (out []fetch.CertificateRow, _ error) {
	for _, r := range s.outputs(layer) {
		out = append(out, fetch.CertificateRow{Block: r.Block, Certified: r.Certificate != nil, Valid: r.Valid})
	}
	return out, nil
}

// Certificate implements fetch.Store.
func (s served) Certificate(layer wire.LayerID, id wire.BlockID) ([]byte, error) {
	for _, r := range s.outputs(layer) {
		if r.Block == id && r.Certificate != nil {
			return codec.Encode(r.Certificate)
		}
	}
	return nil, nil
}

// Parts implements fetch.Store.
func (s served) Parts(hint wire.Hint, keys []wire.Hash32, offset, length int) (map[wire.Hash32]fetch.Part, error) {
	parts := make(map[wire.Hash32]fetch.Part)
	for _, key := range keys {
		if blob := s.blob(hint, key); len(blob) > 0 {
			parts[key] = partOf(blob, offset, length)
		}
	}
	return parts, nil
}

func partOf(blob []byte, offset, length int) fetch.Part {
	return fetch.Part{Size: len(blob), Data: blob[min(offset, len(blob)):min(offset+length, len(blob))]}
}

func (s served) blob(hint wire.Hint, key wire.Hash32) []byte {
	defer s.net.lock()()
	switch hint {
	case wire.HintATX:
		return cmp.Or(s.activations.stored[wire.ATXID(key)], new(activation)).blob
	case wire.HintMalfeasance:
		return cmp.Or(s.activations.proof(wire.NodeID(key)), new(proof)).raw
	case wire.HintTX:
		return cmp.Or(s.state.txs[wire.TransactionID(key)], new(transaction)).Raw
	case wire.HintBlock:
		if b := s.state.blocks[wire.BlockID(key.Truncate())]; b != nil {
			return codec.MustEncode(b)
		}
	}
	return s.tables.Blob(hint, key)
}

// sources is gossip's table of the peers of which the node has all ATXs of an epoch (syncing.Epochs).
type sources struct {
	mu   sync.Mutex
	rows []source
}

type source struct {
	epoch wire.EpochID
	peer  peer.ID
}

func (s *sources) Sources(_ context.Context, present wire.EpochID) (map[wire.EpochID][]peer.ID, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rows = slices.DeleteFunc(s.rows, func(row source) bool { return row.epoch >= present })
	out := make(map[wire.EpochID][]peer.ID)
	for _, row := range s.rows {
		out[row.epoch] = append(out[row.epoch], row.peer)
	}
	return out, nil
}

func (s *sources) Record(_ context.Context, epoch wire.EpochID, id peer.ID) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if row := (source{epoch, id}); !slices.Contains(s.rows, row) {
		s.rows = append(s.rows, row)
	}
	return nil
}

// must returns the result of a query, which does not fail in memory.
func must[T any](result T, err error) T {
	if err != nil {
		panic(err)
	}
	return result
}

// aggregated returns the opinion with which the state applied a layer; zero if it has not.
func (n *node) aggregated(layer wire.LayerID) wire.Hash32 {
	return must(n.tables.AggregatedHash(context.Background(), layer))
}

func (n *node) outputs(layer wire.LayerID) []block.Row {
	return must(n.tables.Certificates(context.Background(), layer))
}

func (n *node) ballots(layer wire.LayerID) []*wire.Ballot {
	return n.tables.BallotsIn(layer)
}

// ballot returns a stored ballot, or nil.
func (n *node) ballot(id wire.BallotID) *wire.Ballot {
	b := new(wire.Ballot)
	if codec.Decode(n.tables.Blob(wire.HintBallot, wire.Pad32(id)), b) != nil {
		return nil
	}
	return b
}

// certified returns the only valid certificate of the layer, or nil.
func (n *node) certified(layer wire.LayerID) *block.Row {
	rows := slices.DeleteFunc(n.outputs(layer), func(r block.Row) bool { return !r.Valid || r.Certificate == nil })
	if len(rows) != 1 {
		return nil
	}
	return &rows[0]
}
