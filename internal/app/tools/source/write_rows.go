package source

import (
	"encoding/binary"
	"reflect"
	"slices"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

func (w *writer) poetProof(p *PoetProof) {
	w.insert("poets", p.Ref[:], p.Blob, p.ServiceID, []byte(p.RoundID))
}

func (w *writer) atx(a *ATX) {
	posts := a.Posts
	if posts == nil {
		var err error
		_, posts, err = a.Decode()
		w.fail(err)
	}
	w.insert("atxs", a.ID[:], int64(a.PublishEpoch), int64(a.Units), orNull(a.Commitment), int64(a.VRFNonce),
		int64(a.BaseHeight), int64(a.Ticks), int64(a.Sequence), a.NodeID[:], a.Coinbase[:], a.Received.UnixNano(),
		int64(a.Validity), orNull(a.Marriage), int64(a.Weight))
	w.insert("atx_blobs", a.ID[:], a.Blob, int64(a.Version))
	for i := range posts {
		p := &posts[i]
		var previous []byte
		if !wire.IsZero(p.Previous) {
			previous = p.Previous[:]
		}
		w.insert("posts", a.ID[:], p.NodeID[:], previous, int64(p.PrevIndex), int64(p.Units), int64(a.PublishEpoch))
	}
}

func (w *writer) activeSet(s *ActiveSet) { w.insert("activesets", s.ID[:], s.Blob, int64(s.Epoch)) }

func (w *writer) ballot(b *Ballot) {
	w.insert("ballots", padded(b.ID), b.ATX[:], int64(b.Layer), b.NodeID[:], b.Blob)
}

func (w *writer) block(b *Block) {
	var validity any
	if b.Validity != nil {
		validity = map[bool]int64{true: 1, false: -1}[*b.Validity]
	}
	w.insert("blocks", padded(b.ID), int64(b.Layer), validity, b.Blob)
	var body wire.Block
	w.fail(codec.Decode(b.Blob, &body))
	slices.SortFunc(body.TxIDs, wire.Compare[wire.TransactionID])
	for _, id := range slices.Compact(body.TxIDs) {
		w.insert("block_transactions", id[:], padded(b.ID), int64(b.Layer))
	}
}

func (w *writer) transaction(t *Transaction) {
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

func (w *writer) certificate(c *Certificate) {
	w.insert("certificates", int64(c.Layer), c.Block[:], c.Blob, c.Valid)
}

func (w *writer) layer(l *Layer) {
	w.insert("layers", int64(l.Layer), l.WeakCoin, l.Processed, orNull(l.Applied),
		orNull(l.Root), orNull(l.Aggregated))
}

func (w *writer) account(a *Account) {
	w.insert("accounts", a.Address[:], int64(a.Balance), int64(a.NextNonce), int64(a.Layer),
		orNull(a.Template), a.State)
}

func (w *writer) reward(r *Reward) {
	var node any
	if !wire.IsZero(r.NodeID) {
		node = r.NodeID[:]
	}
	w.insert("rewards", node, r.Coinbase[:], int64(r.Layer), int64(r.Total), int64(r.LayerReward))
}

func (w *writer) beacon(b *Beacon) { w.insert("beacons", int64(b.Epoch), b.Beacon[:]) }

func (w *writer) identity(i *Identity) {
	w.insert("identities", i.NodeID[:], append([]byte{}, i.Proof...), i.Received.UnixNano())
}

func (w *writer) marriage(m *Marriage) {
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

func orNull[T ~[20]byte | ~[24]byte | ~[32]byte](id *T) any {
	if id == nil {
		return nil
	}
	return reflect.ValueOf(id).Elem().Bytes()
}
