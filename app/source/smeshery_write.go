package source

import (
	"context"
	"fmt"
	"io/fs"
	"os"

	"github.com/smeshery/smeshery/pkg/wire"
)

// WriteSnapshot creates a file in Smeshery's format with the rows of src. It replaces no file, and the file only gets
// its name when it is complete. progress may be nil.
func WriteSnapshot(ctx context.Context, path string, src Rows, progress Progress) error {
	if _, err := os.Lstat(path); err == nil {
		return fmt.Errorf("%s: %w", path, fs.ErrExist)
	}
	file := newFile{
		header:  header{application: smesheryApplication, version: smesheryVersion},
		mode:    0o644,
		tables:  []string{statement("smeshery_tables")},
		indexes: []string{statement("smeshery_indexes")},
		encoder: func(w *writer) encoder { return smesheryEncoder{w} },
	}
	return file.write(ctx, path, src, progress)
}

// smesheryEncoder implements encoder with the tables of sql/smeshery.sql.
type smesheryEncoder struct{ *writer }

func (w smesheryEncoder) restored(layer wire.LayerID) { w.insert("checkpoint", int64(layer)) }

func (w smesheryEncoder) poetProof(p *PoetProof) { w.insert("poet_proofs", p.Ref[:], p.Blob) }

func (w smesheryEncoder) atx(a *ATX) {
	w.insert("atxs", a.ID[:], int64(a.PublishEpoch), a.NodeID[:], a.Received.UnixNano(), int64(a.Units),
		int64(a.Weight), int64(a.BaseHeight), int64(a.Ticks), int64(a.Sequence), int64(a.VRFNonce), a.Coinbase[:],
		orNull(a.Commitment), int64(a.Validity), orNull(a.Marriage), int64(a.Version), a.Blob)
	if a.blobHasPosts() {
		return
	}
	for position, p := range w.postsOf(a) {
		w.insert("atx_members", a.ID[:], int64(position), p.NodeID[:], unlessZero(p.Previous), int64(p.PrevIndex),
			int64(p.Units))
	}
}

func (w smesheryEncoder) marriage(m *Marriage) {
	w.insert("spouses", m.NodeID[:], m.ATX[:], int64(m.ID), int64(m.Index), m.Target[:], m.Signature[:])
	if m.Malicious {
		w.insert("malicious_spouses", m.NodeID[:])
	}
}

func (w smesheryEncoder) identity(i *Identity) {
	w.insert("malfeasance_proofs", i.NodeID[:], i.Received.UnixNano(), i.Proof)
}

func (w smesheryEncoder) activeSet(s *ActiveSet) {
	w.insert("active_sets", s.ID[:], int64(s.Epoch), s.Blob)
}

func (w smesheryEncoder) beacon(b *Beacon) { w.insert("beacons", int64(b.Epoch), b.Beacon[:]) }

func (w smesheryEncoder) ballot(b *Ballot) { w.insert("ballots", b.ID[:], int64(b.Layer), b.Blob) }

func (w smesheryEncoder) block(b *Block) {
	w.insert("blocks", b.ID[:], int64(b.Layer), verdict(b.Validity), b.Blob)
}

func (w smesheryEncoder) certificate(c *Certificate) {
	w.insert("hare_outputs", int64(c.Layer), c.Block[:], c.Valid, c.Blob)
}

func (w smesheryEncoder) layer(l *Layer) {
	w.insert("layers", int64(l.Layer), l.WeakCoin, l.Processed, orNull(l.Applied), orNull(l.Root),
		orNull(l.Aggregated))
}

func (w smesheryEncoder) transaction(t *Transaction) {
	w.insert("transactions", t.ID[:], t.Layer, orNull(t.Block), t.Received, t.Header, t.Result, t.Raw)
}

func (w smesheryEncoder) account(a *Account) {
	w.insert("account_versions", int64(a.Layer), a.Address[:], int64(a.Balance), int64(a.NextNonce),
		orNull(a.Template), a.State)
}

func (w smesheryEncoder) reward(r *Reward) {
	w.insert("rewards", int64(r.Layer), r.NodeID[:], r.Coinbase[:], int64(r.Total), int64(r.LayerReward))
}
