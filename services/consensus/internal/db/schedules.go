package db

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// References reads the first ballot of each of the ATXs in a range of layers.
func (q queries) References(
	ctx context.Context, atxs []wire.ATXID, from, to wire.LayerID,
) ([]*wire.Ballot, error) {
	return store.Query[*wire.Ballot](ctx, q, statement("references"), atxs, from, to).All()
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
	return store.Map[wire.NodeID, wire.LayerID](ctx, q, statement("last_ballots"),
		slicesx.Map(owners, func(o *Owner) []byte { return o.Atx[:] }),
		slicesx.Map(owners, func(o *Owner) []byte { return o.Node[:] }), from, to)
}

// PreparedSet is the active set that this node's first ballots of an epoch name.
type PreparedSet struct {
	Epoch  wire.EpochID
	Hash   wire.Hash32
	Weight uint64
	// Size is the number of its ids.
	Size int
}

// InsertPreparedSet makes a stored set the epoch's prepared set, unless the epoch has one.
func (q queries) InsertPreparedSet(ctx context.Context, p *PreparedSet) error {
	return store.Exec(ctx, q, statement("upsert_prepared_set"), p.Epoch, p.Hash, p.Weight)
}

// PreparedSet reads the epoch's set; nil if none was prepared.
func (q queries) PreparedSet(ctx context.Context, epoch wire.EpochID) (*PreparedSet, error) {
	set, err := store.Query[PreparedSet](ctx, q, statement("prepared_set"), epoch).Into(func(p *PreparedSet) []any {
		return []any{&p.Hash, &p.Weight, &p.Size}
	}).OrNil()
	if set != nil {
		set.Epoch = epoch
	}
	return set, err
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
	return store.Exec(ctx, q, statement("insert_schedules"), pgx.StrictNamedArgs{
		"epoch":   epoch,
		"nodes":   slicesx.Map(rows, func(r *Schedule) []byte { return r.Node[:] }),
		"atxs":    slicesx.Map(rows, func(r *Schedule) []byte { return r.Atx[:] }),
		"beacons": slicesx.Map(rows, func(r *Schedule) []byte { return r.Beacon[:] }),
		"proofs":  slicesx.Map(rows, (*Schedule).bytes),
	})
}

// Schedules reads the schedules of identities in an epoch.
func (q queries) Schedules(ctx context.Context, epoch wire.EpochID, nodes []wire.NodeID) ([]Schedule, error) {
	var out []Schedule
	var proofs []byte
	err := store.Query[Schedule](ctx, q, statement("schedules"), epoch, nodes).Into(func(s *Schedule) []any {
		return []any{&s.Node, &s.Atx, &s.Beacon, &proofs}
	}).Each(func(s Schedule) {
		for size := len(wire.VrfSignature{}); len(proofs) >= size; proofs = proofs[size:] {
			s.Proofs = append(s.Proofs, wire.VrfSignature(proofs))
		}
		out = append(out, s)
	})
	return out, err
}

// MarkBuilt records that ballots for the layer will be signed, and returns the
// identities that may have one. The others have one in the layer or above.
func (q queries) MarkBuilt(ctx context.Context, layer wire.LayerID, nodes []wire.NodeID) (map[wire.NodeID]bool, error) {
	return store.Set[wire.NodeID](ctx, q, statement("mark_built"), nodes, layer)
}

// AggregatedHash reads the hash with which the state applied a layer; zero if it has not.
func (q queries) AggregatedHash(ctx context.Context, layer wire.LayerID) (h wire.Hash32, err error) {
	return store.Query[wire.Hash32](ctx, q, statement("aggregated_hash"), layer).OrZero()
}

// ValidOutputs counts the layers of a range that have a valid output of hare.
func (q queries) ValidOutputs(ctx context.Context, from, to wire.LayerID) (int, error) {
	n, err := store.Query[int64](ctx, q, statement("valid_outputs"), from, to).One()
	if err != nil {
		return 0, fmt.Errorf("count hare outputs: %w", err)
	}
	return int(n), nil
}
