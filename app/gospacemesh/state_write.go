package gospacemesh

import (
	"encoding/binary"
	"slices"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/rowfile"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// stateEncoder implements encoder for the tables of stateVersion.
type stateEncoder struct{ *rowfile.Writer }

func (w stateEncoder) Restored(layer wire.LayerID) { w.Insert("recovery", 1, int64(layer)) }

func (w stateEncoder) PoetProof(p *history.PoetProof) {
	w.Insert("poets", p.Ref[:], p.Blob, p.ServiceID, []byte(p.RoundID))
}

func (w stateEncoder) ATX(a *history.ATX) {
	w.Insert("atxs", a.ID[:], int64(a.PublishEpoch), int64(a.Units), rowfile.OrNull(a.Commitment), int64(a.VRFNonce),
		int64(a.BaseHeight), int64(a.Ticks), int64(a.Sequence), a.NodeID[:], a.Coinbase[:], a.Received.UnixNano(),
		int64(a.Validity), rowfile.OrNull(a.Marriage), int64(a.Weight))
	w.Insert("atx_blobs", a.ID[:], a.Blob, int64(a.Version))
	for _, p := range w.PostsOf(a) {
		w.Insert("posts", a.ID[:], p.NodeID[:], rowfile.UnlessZero(p.Previous), int64(p.PrevIndex), int64(p.Units),
			int64(a.PublishEpoch))
	}
}

func (w stateEncoder) ActiveSet(s *history.ActiveSet) {
	w.Insert("activesets", s.ID[:], s.Blob, int64(s.Epoch))
}

func (w stateEncoder) Ballot(b *history.Ballot) {
	w.Insert("ballots", padded(b.ID), b.ATX[:], int64(b.Layer), b.NodeID[:], b.Blob)
}

func (w stateEncoder) Block(b *history.Block) {
	w.Insert("blocks", padded(b.ID), int64(b.Layer), rowfile.Verdict(b.Validity), b.Blob)
	var body wire.Block
	w.Fail(codec.Decode(b.Blob, &body))
	slices.SortFunc(body.TxIDs, wire.Compare[wire.TransactionID])
	for _, id := range slices.Compact(body.TxIDs) {
		w.Insert("block_transactions", id[:], padded(b.ID), int64(b.Layer))
	}
}

func (w stateEncoder) Transaction(t *history.Transaction) {
	var principal, nonce any
	if t.Principal != nil && t.Nonce != nil {
		principal = t.Principal[:]
		nonce = binary.BigEndian.AppendUint64(nil, *t.Nonce)
	}
	w.Insert("transactions", t.ID[:], t.Raw, t.Header, t.Result, t.Layer, rowfile.OrNull(t.Block), principal, nonce,
		t.Received)
	if t.Result == nil {
		return
	}
	var result wire.TransactionResult
	w.Fail(codec.Decode(t.Result, &result))
	for i, address := range result.Addresses {
		if !slices.Contains(result.Addresses[:i], address) {
			w.Insert("transactions_results_addresses", address[:], t.ID[:])
		}
	}
}

func (w stateEncoder) Certificate(c *history.Certificate) {
	w.Insert("certificates", int64(c.Layer), c.Block[:], c.Blob, c.Valid)
}

func (w stateEncoder) Layer(l *history.Layer) {
	w.Insert("layers", int64(l.Layer), l.WeakCoin, l.Processed, rowfile.OrNull(l.Applied),
		rowfile.OrNull(l.Root), rowfile.OrNull(l.Aggregated))
}

func (w stateEncoder) Account(a *history.Account) {
	w.Insert("accounts", a.Address[:], int64(a.Balance), int64(a.NextNonce), int64(a.Layer),
		rowfile.OrNull(a.Template), a.State)
}

func (w stateEncoder) Reward(r *history.Reward) {
	w.Insert("rewards", rowfile.UnlessZero(r.NodeID), r.Coinbase[:], int64(r.Layer), int64(r.Total),
		int64(r.LayerReward))
}

func (w stateEncoder) Beacon(b *history.Beacon) { w.Insert("beacons", int64(b.Epoch), b.Beacon[:]) }

func (w stateEncoder) Identity(i *history.Identity) {
	w.Insert("identities", i.NodeID[:], append([]byte{}, i.Proof...), i.Received.UnixNano())
}

func (w stateEncoder) Marriage(m *history.Marriage) {
	if m.Signature == (wire.EdSignature{}) { // a recording has no index either, and the indexes of an ATX must differ
		m.Index += m.Place.Line
	}
	w.Insert("marriages", m.NodeID[:], int64(m.ID), m.ATX[:], int64(m.Index), m.Target[:], m.Signature[:])
	if m.Malicious {
		w.Insert("malfeasance", m.NodeID[:], int64(m.ID), 0, nil, nil)
	}
}

// padded returns the id of a ballot or block as the keys of a state.sql have it.
func padded[T ~[20]byte](id T) []byte {
	hash := wire.Pad32(id)
	return hash[:]
}
