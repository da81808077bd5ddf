package consensustest

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// Tables are the tables of consensus in memory. They are safe for concurrent use.
type Tables struct {
	mu      sync.Mutex
	history *db.History

	ballots   map[wire.BallotID]*ballot
	voted     map[wire.LayerID][]*ballot // ascending by id
	digests   map[wire.LayerID][]db.Digest
	built     map[wire.NodeID]wire.LayerID
	proposals map[wire.ProposalID]storedProposal

	prunedBefore  wire.LayerID
	equivocations map[wire.NodeID]*wire.MalfeasanceProof

	layers    map[wire.LayerID]db.Layer
	validity  map[wire.BlockID]db.Validity
	trusted   tortoise.History
	finality  db.Finality
	executing map[wire.LayerID]bool
	outputs   map[wire.LayerID][]block.Row // ascending by block

	beacons   map[wire.EpochID]wire.Beacon
	sets      map[wire.Hash32]wire.EpochActiveSet
	weights   []db.SetWeight
	named     map[wire.Hash32]wire.EpochID
	prepared  map[wire.EpochID]db.PreparedSet
	schedules map[scheduled]db.Schedule
	documents map[string]db.Document
}

// NewTables returns empty tables.
func NewTables() *Tables {
	return &Tables{
		ballots: make(map[wire.BallotID]*ballot), voted: make(map[wire.LayerID][]*ballot),
		digests: make(map[wire.LayerID][]db.Digest), equivocations: make(map[wire.NodeID]*wire.MalfeasanceProof),
		built: make(map[wire.NodeID]wire.LayerID), proposals: make(map[wire.ProposalID]storedProposal),
		layers: make(map[wire.LayerID]db.Layer), validity: make(map[wire.BlockID]db.Validity),
		executing: make(map[wire.LayerID]bool), outputs: make(map[wire.LayerID][]block.Row),
		beacons: make(map[wire.EpochID]wire.Beacon), sets: make(map[wire.Hash32]wire.EpochActiveSet),
		named:    make(map[wire.Hash32]wire.EpochID),
		prepared: make(map[wire.EpochID]db.PreparedSet), schedules: make(map[scheduled]db.Schedule),
		documents: make(map[string]db.Document),
	}
}

// lock returns what unlocks the tables.
func (t *Tables) lock() func() {
	t.mu.Lock()
	return t.mu.Unlock
}

// Claim implements db.Queries.
func (t *Tables) Claim(_ context.Context, h db.History) (db.History, error) {
	defer t.lock()()
	t.history = cmp.Or(t.history, &h)
	return *t.history, nil
}

var errNoTransaction = errors.New("the outbox is written only in a transaction")

// Emit implements db.Queries.
func (t *Tables) Emit(context.Context, ...contract.Outgoing) error { return errNoTransaction }

// Blob returns the bytes of a ballot, a proposal or an active set, as peers request them; nil if there
// are none.
func (t *Tables) Blob(hint wire.Hint, hash wire.Hash32) []byte {
	defer t.lock()()
	id := hash.Truncate()
	switch {
	case hint == wire.HintActiveSet:
		if set, ok := t.sets[hash]; ok {
			return codec.MustEncode(&set)
		}
	case hash != wire.Pad32(id):
	case hint == wire.HintProposal:
		return t.proposals[wire.ProposalID(id)].blob
	case hint == wire.HintBallot && t.ballots[wire.BallotID(id)] != nil:
		return t.ballots[wire.BallotID(id)].Blob
	}
	return nil
}

// highest returns the highest layer of a table; 0 if it is empty.
func highest[T any](table map[wire.LayerID]T) wire.LayerID {
	return slices.Max(slices.AppendSeq([]wire.LayerID{0}, maps.Keys(table)))
}

// insert stores a row, unless its key has one.
func insert[K comparable, V any](table map[K]V, key K, row V) {
	if _, known := table[key]; !known {
		table[key] = row
	}
}
