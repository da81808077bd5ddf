package activation

import (
	"context"
	"encoding/binary"
	"fmt"
	"iter"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL of checkpoints.
var (
	checkpointATXsSQL      = statement("checkpoint_atxs")
	checkpointMarriagesSQL = statement("checkpoint_marriages")
	maliciousIDsSQL        = statement("malicious_ids")
)

// CheckpointATXs reads all ATXs for checkpoint.Source, row by row. Postgres sorts one range of identities at a time.
// The ranges grow from a very small one, so that the first row is early, to an eighth of all.
func CheckpointATXs(ctx context.Context, q store.Querier) iter.Seq2[checkpoint.ATX, error] {
	return func(yield func(checkpoint.ATX, error) bool) {
		for from, size := uint64(0), uint64(1<<20); from < 1<<32; from, size = from+size, min(from+size, 1<<29) {
			// The keys are the first bytes of identities, as signed numbers; from is their upper half.
			// No range has both signs.
			for a, err := range checkpointATXs(ctx, q, checkpointATXsSQL, pgx.QueryExecModeCacheDescribe,
				int64(from<<32), int64((from+size)<<32-1)) {
				if !yield(a, err) || err != nil {
					return
				}
			}
		}
	}
}

// RepeatedATXs reads all rows of the ATXs that have several, by id and then in the order of the feed. There are such
// rows only while a checkpoint is restored, or a damaged snapshot is loaded.
func RepeatedATXs(ctx context.Context, q store.Querier) iter.Seq2[checkpoint.ATX, error] {
	return checkpointATXs(ctx, q, statement("repeated_atxs"))
}

func checkpointATXs(ctx context.Context, q store.Querier, sql string, args ...any) iter.Seq2[checkpoint.ATX, error] {
	return func(yield func(checkpoint.ATX, error) bool) {
		var a checkpoint.ATX
		var units pgtype.Int8
		var merged []byte
		rows, _ := q.Query(ctx, sql, args...) // rows has the error
		defer rows.Close()
		targets := []any{
			store.Fixed(a.ID[:]), (*uint32)(&a.PublishEpoch), store.Fixed(a.Commitment[:]), store.Fixed(a.Marriage[:]),
			store.Unsigned(&a.VRFNonce), store.Unsigned(&a.BaseTickHeight), store.Unsigned(&a.TickCount),
			store.Fixed(a.Smesher[:]), store.Unsigned(&a.Sequence), store.Fixed(a.Coinbase[:]), &a.NumUnits,
			&units, &merged,
		}
		for ; rows.Next() && rows.Scan(targets...) == nil; a = (checkpoint.ATX{}) {
			if a.Units = make(map[wire.NodeID]uint32, 1); units.Valid {
				a.Units[a.Smesher] = uint32(units.Int64)
			}
			for post := range slices.Chunk(merged, 32+8) {
				a.Units[wire.NodeID(post)] = uint32(binary.BigEndian.Uint64(post[32:]))
			}
			if !yield(a, nil) {
				return
			}
		}
		if err := rows.Err(); err != nil { // also that of Scan
			yield(checkpoint.ATX{}, fmt.Errorf("read atxs of a checkpoint: %w", err))
		}
	}
}

// CheckpointMarriages reads all married identities.
func CheckpointMarriages(ctx context.Context, q store.Querier) ([]checkpoint.Marriage, error) {
	rows, err := q.Query(ctx, checkpointMarriagesSQL)
	if err != nil {
		return nil, fmt.Errorf("read marriages: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (m checkpoint.Marriage, err error) {
		var id, node, target, signature []byte
		if err = row.Scan(&m.ID, &id, &m.Index, &node, &target, &signature); err != nil {
			return m, err
		}
		m.ATX, m.Smesher, m.MarriedTo, m.Signature = wire.ATXID(id), wire.NodeID(node), wire.NodeID(target),
			wire.EdSignature(signature)
		return m, nil
	})
	if err != nil {
		return nil, fmt.Errorf("read marriages: %w", err)
	}
	return out, nil
}

// MaliciousIDs reads all malicious identities.
func MaliciousIDs(ctx context.Context, q store.Querier) (map[wire.NodeID]bool, error) {
	rows, err := q.Query(ctx, maliciousIDsSQL)
	if err != nil {
		return nil, fmt.Errorf("read malicious identities: %w", err)
	}
	out := make(map[wire.NodeID]bool)
	var node []byte
	if _, err = pgx.ForEachRow(rows, []any{&node}, func() error {
		out[wire.NodeID(node)] = true
		return nil
	}); err != nil {
		return nil, fmt.Errorf("read malicious identities: %w", err)
	}
	return out, nil
}
