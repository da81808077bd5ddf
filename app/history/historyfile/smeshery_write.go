package historyfile

import (
	"context"
	"fmt"
	"io/fs"
	"os"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/rowfile"
	"github.com/smeshery/smeshery/pkg/wire"
)

// WriteSnapshot creates a file in Smeshery's format with the rows of src. It replaces no file, and the file only gets
// its name when it is complete. progress may be nil.
func WriteSnapshot(ctx context.Context, path string, src history.Rows, progress history.Progress) error {
	if _, err := os.Lstat(path); err == nil {
		return fmt.Errorf("%s: %w", path, fs.ErrExist)
	}
	file := rowfile.NewFile{
		Header:  rowfile.Header{Application: rowfile.SmesheryApplication, Version: smesheryVersion},
		Mode:    0o644,
		Tables:  []string{statement("smeshery_tables")},
		Indexes: []string{statement("smeshery_indexes")},
		Encoder: func(w *rowfile.Writer) rowfile.Encoder { return smesheryEncoder{w} },
	}
	return file.Write(ctx, path, src, progress)
}

// smesheryEncoder implements encoder with the tables of sql/smeshery.sql.
type smesheryEncoder struct{ *rowfile.Writer }

func (w smesheryEncoder) Restored(layer wire.LayerID) { w.Insert("checkpoint", int64(layer)) }

func (w smesheryEncoder) PoetProof(p *history.PoetProof) { w.Insert("poet_proofs", p.Ref[:], p.Blob) }

func (w smesheryEncoder) ATX(a *history.ATX) {
	w.Insert("atxs", a.ID[:], int64(a.PublishEpoch), a.NodeID[:], a.Received.UnixNano(), int64(a.Units),
		int64(a.Weight), int64(a.BaseHeight), int64(a.Ticks), int64(a.Sequence), int64(a.VRFNonce), a.Coinbase[:],
		rowfile.OrNull(a.Commitment), int64(a.Validity), rowfile.OrNull(a.Marriage), int64(a.Version), a.Blob)
	if a.BlobHasPosts() {
		return
	}
	for position, p := range w.PostsOf(a) {
		w.Insert("atx_members", a.ID[:], int64(position), p.NodeID[:], rowfile.UnlessZero(p.Previous),
			int64(p.PrevIndex),
			int64(p.Units))
	}
}

func (w smesheryEncoder) Marriage(m *history.Marriage) {
	w.Insert("spouses", m.NodeID[:], m.ATX[:], int64(m.ID), int64(m.Index), m.Target[:], m.Signature[:])
	if m.Malicious {
		w.Insert("malicious_spouses", m.NodeID[:])
	}
}

func (w smesheryEncoder) Identity(i *history.Identity) {
	w.Insert("malfeasance_proofs", i.NodeID[:], i.Received.UnixNano(), i.Proof)
}

func (w smesheryEncoder) ActiveSet(s *history.ActiveSet) {
	w.Insert("active_sets", s.ID[:], int64(s.Epoch), s.Blob)
}

func (w smesheryEncoder) Beacon(b *history.Beacon) { w.Insert("beacons", int64(b.Epoch), b.Beacon[:]) }

func (w smesheryEncoder) Ballot(b *history.Ballot) {
	w.Insert("ballots", b.ID[:], int64(b.Layer), b.Blob)
}

func (w smesheryEncoder) Block(b *history.Block) {
	w.Insert("blocks", b.ID[:], int64(b.Layer), rowfile.Verdict(b.Validity), b.Blob)
}

func (w smesheryEncoder) Certificate(c *history.Certificate) {
	w.Insert("hare_outputs", int64(c.Layer), c.Block[:], c.Valid, c.Blob)
}

func (w smesheryEncoder) Layer(l *history.Layer) {
	w.Insert("layers", int64(l.Layer), l.WeakCoin, l.Processed, rowfile.OrNull(l.Applied), rowfile.OrNull(l.Root),
		rowfile.OrNull(l.Aggregated))
}

func (w smesheryEncoder) Transaction(t *history.Transaction) {
	w.Insert("transactions", t.ID[:], t.Layer, rowfile.OrNull(t.Block), t.Received, t.Header, t.Result, t.Raw)
}

func (w smesheryEncoder) Account(a *history.Account) {
	w.Insert("account_versions", int64(a.Layer), a.Address[:], int64(a.Balance), int64(a.NextNonce),
		rowfile.OrNull(a.Template), a.State)
}

func (w smesheryEncoder) Reward(r *history.Reward) {
	w.Insert("rewards", int64(r.Layer), r.NodeID[:], r.Coinbase[:], int64(r.Total), int64(r.LayerReward))
}
