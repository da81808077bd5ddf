package db

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// References reads the first ballot of each of the ATXs in a range of layers.
func (q queries) References(
	ctx context.Context, atxs []wire.ATXID, from, to wire.LayerID,
) ([]*wire.Ballot, error) {
	return ballots(ctx, q, referencesSQL, store.Column(atxs, func(id *wire.ATXID) []byte { return id[:] }),
		int64(from), int64(to), false)
}

// Owner is an identity with its ATX.
type Owner struct {
	Node wire.NodeID
	Atx  wire.ATXID
}

// LastBallots reads the last layer in which each identity has a ballot: stored in a range
// of layers, or built at any time.
func (q queries) LastBallots(
	ctx context.Context, owners []Owner, from, to wire.LayerID,
) (map[wire.NodeID]wire.LayerID, error) {
	rows, err := q.Query(ctx, lastBallotsSQL,
		store.Column(owners, func(o *Owner) []byte { return o.Atx[:] }),
		store.Column(owners, func(o *Owner) []byte { return o.Node[:] }), int64(from), int64(to))
	if err != nil {
		return nil, fmt.Errorf("read last ballots: %w", err)
	}
	out := make(map[wire.NodeID]wire.LayerID)
	var node []byte
	var layer int64
	_, err = pgx.ForEachRow(rows, []any{&node, &layer}, func() error {
		out[wire.NodeID(node)] = wire.LayerID(layer)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read last ballots: %w", err)
	}
	return out, nil
}

// PreparedSet is the active set that this node's first ballots of an epoch name.
type PreparedSet struct {
	Epoch  wire.EpochID
	Hash   wire.Hash32
	Weight uint64
	// Size is the number of its ids.
	Size int
}

// InsertPreparedSet makes a stored set that of the epoch, unless the epoch has one.
func (q queries) InsertPreparedSet(ctx context.Context, p *PreparedSet) error {
	return exec(ctx, q, "store prepared set", upsertPreparedSQL, int64(p.Epoch), p.Hash[:], int64(p.Weight))
}

// PreparedSet reads the epoch's set; nil if none was prepared.
func (q queries) PreparedSet(ctx context.Context, epoch wire.EpochID) (*PreparedSet, error) {
	var hash []byte
	var weight int64
	var size int
	err := q.QueryRow(ctx, preparedSetSQL, int64(epoch)).Scan(&hash, &weight, &size)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read prepared set: %w", err)
	}
	return &PreparedSet{Epoch: epoch, Hash: wire.Hash32(hash), Weight: uint64(weight), Size: size}, nil
}

// Schedule holds an identity's proofs of eligibility in an epoch, by slot.
type Schedule struct {
	Node   wire.NodeID
	Atx    wire.ATXID
	Beacon wire.Beacon
	Proofs []wire.VrfSignature
}

func (s *Schedule) bytes() []byte {
	out := make([]byte, 0, len(s.Proofs)*len(wire.VrfSignature{}))
	for i := range s.Proofs {
		out = append(out, s.Proofs[i][:]...)
	}
	return out
}

// InsertSchedules stores schedules, and replaces earlier ones.
func (q queries) InsertSchedules(ctx context.Context, epoch wire.EpochID, rows []Schedule) error {
	return exec(ctx, q, "store schedules", insertSchedulesSQL, int64(epoch),
		store.Column(rows, func(r *Schedule) []byte { return r.Node[:] }),
		store.Column(rows, func(r *Schedule) []byte { return r.Atx[:] }),
		store.Column(rows, func(r *Schedule) []byte { return r.Beacon[:] }),
		store.Column(rows, (*Schedule).bytes))
}

// Schedules reads the schedules of identities in an epoch.
func (q queries) Schedules(ctx context.Context, epoch wire.EpochID, nodes []wire.NodeID) ([]Schedule, error) {
	rows, err := q.Query(ctx, schedulesSQL, int64(epoch),
		store.Column(nodes, func(n *wire.NodeID) []byte { return n[:] }))
	if err != nil {
		return nil, fmt.Errorf("read schedules: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (s Schedule, err error) {
		var node, atx, beacon, proofs []byte
		if err = row.Scan(&node, &atx, &beacon, &proofs); err != nil {
			return s, err
		}
		s = Schedule{Node: wire.NodeID(node), Atx: wire.ATXID(atx), Beacon: wire.Beacon(beacon)}
		const size = len(wire.VrfSignature{})
		for ; len(proofs) >= size; proofs = proofs[size:] {
			s.Proofs = append(s.Proofs, wire.VrfSignature(proofs[:size]))
		}
		return s, nil
	})
	if err != nil {
		return nil, fmt.Errorf("read schedules: %w", err)
	}
	return out, nil
}

// MarkBuilt records that ballots for the layer will be signed, and returns the
// identities that may have one. The others have one in the layer or above.
func (q queries) MarkBuilt(ctx context.Context, layer wire.LayerID, nodes []wire.NodeID) (map[wire.NodeID]bool, error) {
	rows, err := q.Query(ctx, markBuiltSQL, store.Column(nodes, func(n *wire.NodeID) []byte { return n[:] }),
		int64(layer))
	if err != nil {
		return nil, fmt.Errorf("mark built: %w", err)
	}
	fresh := make(map[wire.NodeID]bool, len(nodes))
	var node []byte
	_, err = pgx.ForEachRow(rows, []any{&node}, func() error {
		fresh[wire.NodeID(node)] = true
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("mark built: %w", err)
	}
	return fresh, nil
}

// AggregatedHash reads the hash with which the state applied a layer; zero if it has not.
func (q queries) AggregatedHash(ctx context.Context, layer wire.LayerID) (h wire.Hash32, err error) {
	raw, err := one[[]byte](ctx, q, aggregatedHashSQL, int64(layer))
	if errors.Is(err, pgx.ErrNoRows) {
		return h, nil
	}
	if err != nil {
		return h, fmt.Errorf("read aggregated hash: %w", err)
	}
	return wire.Hash32(raw), nil
}

// ValidOutputs counts the layers of a range that have a valid output of hare.
func (q queries) ValidOutputs(ctx context.Context, from, to wire.LayerID) (int, error) {
	n, err := one[int64](ctx, q, validOutputsSQL, int64(from), int64(to))
	if err != nil {
		return 0, fmt.Errorf("count hare outputs: %w", err)
	}
	return int(n), nil
}
