package simulation

import (
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/wire"
)

// tables are what a node stores; they survive a crash.
type tables struct {
	atxs      map[wire.EpochID][]received // by target epoch
	malicious map[wire.NodeID]proof
	ballots   map[wire.BallotID]*wire.Ballot
	voted     map[wire.LayerID][]*wire.Ballot
	sets      map[wire.Hash32]*wire.EpochActiveSet
	prepared  map[wire.EpochID]wire.Hash32 // the sets that local identities name
	beacons   map[wire.EpochID]wire.Beacon
	blocks    map[wire.BlockID]*wire.Block
	layers    map[wire.LayerID]*layerRow
	txs       map[wire.TransactionID]*transaction
	arrived   []wire.TransactionID // in the order of their arrival
	ledger    ledger
}

// received is an ATX with its arrival.
type received struct {
	*activation
	at time.Time
}

// proof shows that an identity is malicious.
type proof struct {
	raw []byte
	at  time.Time
}

// layerRow is what consensus stores about a layer.
type layerRow struct {
	outputs   []block.Row
	blocks    []wire.BlockID // in the order of their arrival
	valid     map[wire.BlockID]bool
	hash      *wire.Hash32
	coin      *bool
	processed bool
}

// transaction is a transaction with its header. Its Layer is that of the first proposal with it, or 0.
type transaction struct {
	mempool.Tx
	raw []byte
}

func newTables(w *network) *tables {
	t := &tables{
		atxs: make(map[wire.EpochID][]received), malicious: make(map[wire.NodeID]proof),
		ballots: make(map[wire.BallotID]*wire.Ballot), voted: make(map[wire.LayerID][]*wire.Ballot),
		sets: make(map[wire.Hash32]*wire.EpochActiveSet), prepared: make(map[wire.EpochID]wire.Hash32),
		beacons: make(map[wire.EpochID]wire.Beacon), blocks: make(map[wire.BlockID]*wire.Block),
		layers: make(map[wire.LayerID]*layerRow), txs: make(map[wire.TransactionID]*transaction),
		ledger: newLedger(w),
	}
	genesis := t.layer(w.genesis)
	genesis.processed, genesis.hash = true, new(wire.HashATXList(nil))
	return t
}

// layer returns the row of a layer, which may be changed.
func (t *tables) layer(id wire.LayerID) *layerRow {
	row := t.layers[id]
	if row == nil {
		row = &layerRow{valid: make(map[wire.BlockID]bool)}
		t.layers[id] = row
	}
	return row
}

// aggregated returns the opinion with which the state applied a layer.
func (t *tables) aggregated(id wire.LayerID) (wire.Hash32, bool) {
	if row := t.layers[id]; row != nil && row.hash != nil {
		return *row.hash, true
	}
	return wire.Hash32{}, false
}

// certified returns the only valid certificate of the layer, or nil.
func (t *tables) certified(id wire.LayerID) (found *block.Row) {
	if row := t.layers[id]; row != nil {
		for i := range row.outputs {
			if r := &row.outputs[i]; r.Valid && r.Certificate != nil {
				if found != nil {
					return nil
				}
				found = r
			}
		}
	}
	return found
}

func (t *tables) addBallot(id wire.BallotID, b *wire.Ballot) {
	t.ballots[id] = b
	t.voted[b.Layer] = append(t.voted[b.Layer], b)
	slices.SortFunc(t.voted[b.Layer], func(a, b *wire.Ballot) int { return wire.Compare20(a.ID(), b.ID()) })
}

// hasATX reports whether an ATX is stored.
func (t *tables) hasATX(a *activation) bool {
	return slices.ContainsFunc(t.atxs[a.target], func(r received) bool { return r.id == a.id })
}

// last returns the highest layer of a table for which a condition holds, or genesis.
func last[T any](table map[wire.LayerID]T, genesis wire.LayerID, holds func(T) bool) wire.LayerID {
	found := genesis
	for id, row := range table {
		if id > found && holds(row) {
			found = id
		}
	}
	return found
}
