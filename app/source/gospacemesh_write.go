package source

import (
	"encoding/binary"
	"slices"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// goSpacemeshEncoder implements encoder for the tables of goSpacemeshVersion.
type goSpacemeshEncoder struct{ *writer }

func (w goSpacemeshEncoder) restored(layer wire.LayerID) { w.insert("recovery", 1, int64(layer)) }

func (w goSpacemeshEncoder) poetProof(p *PoetProof) {
	w.insert("poets", p.Ref[:], p.Blob, p.ServiceID, []byte(p.RoundID))
}

func (w goSpacemeshEncoder) atx(a *ATX) {
	w.insert("atxs", a.ID[:], int64(a.PublishEpoch), int64(a.Units), orNull(a.Commitment), int64(a.VRFNonce),
		int64(a.BaseHeight), int64(a.Ticks), int64(a.Sequence), a.NodeID[:], a.Coinbase[:], a.Received.UnixNano(),
		int64(a.Validity), orNull(a.Marriage), int64(a.Weight))
	w.insert("atx_blobs", a.ID[:], a.Blob, int64(a.Version))
	for _, p := range w.postsOf(a) {
		w.insert("posts", a.ID[:], p.NodeID[:], unlessZero(p.Previous), int64(p.PrevIndex), int64(p.Units),
			int64(a.PublishEpoch))
	}
}

func (w goSpacemeshEncoder) activeSet(s *ActiveSet) {
	w.insert("activesets", s.ID[:], s.Blob, int64(s.Epoch))
}

func (w goSpacemeshEncoder) ballot(b *Ballot) {
	w.insert("ballots", padded(b.ID), b.ATX[:], int64(b.Layer), b.NodeID[:], b.Blob)
}

func (w goSpacemeshEncoder) block(b *Block) {
	w.insert("blocks", padded(b.ID), int64(b.Layer), verdict(b.Validity), b.Blob)
	var body wire.Block
	w.fail(codec.Decode(b.Blob, &body))
	slices.SortFunc(body.TxIDs, wire.Compare[wire.TransactionID])
	for _, id := range slices.Compact(body.TxIDs) {
		w.insert("block_transactions", id[:], padded(b.ID), int64(b.Layer))
	}
}

func (w goSpacemeshEncoder) transaction(t *Transaction) {
	var principal, nonce any
	if t.Principal != nil && t.Nonce != nil {
		principal, nonce = t.Principal[:], binary.BigEndian.AppendUint64(nil, *t.Nonce)
	}
	w.insert("transactions", t.ID[:], t.Raw, t.Header, t.Result, t.Layer, orNull(t.Block), principal, nonce,
		t.Received)
	if t.Result == nil {
		return
	}
	var result wire.TransactionResult
	w.fail(codec.Decode(t.Result, &result))
	for i, address := range result.Addresses {
		if !slices.Contains(result.Addresses[:i], address) {
			w.insert("transactions_results_addresses", address[:], t.ID[:])
		}
	}
}

func (w goSpacemeshEncoder) certificate(c *Certificate) {
	w.insert("certificates", int64(c.Layer), c.Block[:], c.Blob, c.Valid)
}

func (w goSpacemeshEncoder) layer(l *Layer) {
	w.insert("layers", int64(l.Layer), l.WeakCoin, l.Processed, orNull(l.Applied),
		orNull(l.Root), orNull(l.Aggregated))
}

func (w goSpacemeshEncoder) account(a *Account) {
	w.insert("accounts", a.Address[:], int64(a.Balance), int64(a.NextNonce), int64(a.Layer),
		orNull(a.Template), a.State)
}

func (w goSpacemeshEncoder) reward(r *Reward) {
	w.insert("rewards", unlessZero(r.NodeID), r.Coinbase[:], int64(r.Layer), int64(r.Total), int64(r.LayerReward))
}

func (w goSpacemeshEncoder) beacon(b *Beacon) { w.insert("beacons", int64(b.Epoch), b.Beacon[:]) }

func (w goSpacemeshEncoder) identity(i *Identity) {
	w.insert("identities", i.NodeID[:], append([]byte{}, i.Proof...), i.Received.UnixNano())
}

func (w goSpacemeshEncoder) marriage(m *Marriage) {
	if m.Signature == (wire.EdSignature{}) { // a recording has no index either, and those of an ATX must differ
		m.Index += m.Place.Line
	}
	w.insert("marriages", m.NodeID[:], int64(m.ID), m.ATX[:], int64(m.Index), m.Target[:], m.Signature[:])
	if m.Malicious {
		w.insert("malfeasance", m.NodeID[:], int64(m.ID), 0, nil, nil)
	}
}

// padded returns the id of a ballot or block as the keys of a state.sql have it.
func padded[T ~[20]byte](id T) []byte {
	hash := wire.Pad32(id)
	return hash[:]
}
