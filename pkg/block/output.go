package block

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Row is a stored output of a layer: one row per block, from the local hare session or
// from a certificate.
type Row struct {
	// Block is zero for the empty layer.
	Block wire.BlockID
	// Certificate is nil for the local hare output.
	Certificate *wire.Certificate
	Valid       bool
}

// Output returns the layer's output from its rows: the only valid block, or the empty
// one if several are valid (spec 06 §11.6). ok is false without valid rows.
func Output(rows []Row) (block wire.BlockID, ok bool) {
	for _, row := range rows {
		switch {
		case !row.Valid:
		case ok:
			return wire.BlockID{}, true
		default:
			block = row.Block
			ok = true
		}
	}
	return block, ok
}

// LocalOutput returns the row to insert for the local hare output, nil if none, and
// whether to notify the tortoise (spec 06 §12.4). The tortoise is notified even if a
// certificate differs, because the node votes with its local output.
func LocalOutput(rows []Row, output wire.BlockID) (insert *Row, notify bool) {
	notify = len(rows) <= 1
	for _, row := range byCertificate(rows) {
		if row.Block == output {
			return nil, notify
		}
		if row.Valid {
			return localRow(rows, output, false), notify
		}
	}
	return localRow(rows, output, true), notify
}

func localRow(rows []Row, output wire.BlockID, valid bool) *Row {
	if slices.ContainsFunc(rows, func(r Row) bool { return r.Block == output }) {
		return nil
	}
	return &Row{Block: output, Valid: valid}
}

// byCertificate sorts rows by the length of the certificate, the longest first, then by
// block.
func byCertificate(rows []Row) []Row {
	type sized struct {
		Row
		size int
	}
	list := make([]sized, len(rows))
	for i, row := range rows {
		list[i].Row = row
		if row.Certificate != nil {
			list[i].size = len(codec.MustEncode(row.Certificate))
		}
	}
	slices.SortStableFunc(list, func(a, b sized) int {
		return cmp.Or(cmp.Compare(b.size, a.size), bytes.Compare(a.Block[:], b.Block[:]))
	})
	out := make([]Row, len(list))
	for i := range list {
		out[i] = list[i].Row
	}
	return out
}

// AdoptsAfter returns the last layer that is too old for a peer's certificate. A later layer needs one only if it has
// no rows (spec 06 §11.7).
func AdoptsAfter(current, genesis wire.LayerID, hdist uint32) wire.LayerID {
	return max(genesis, current-min(current, wire.LayerID(hdist)))
}
