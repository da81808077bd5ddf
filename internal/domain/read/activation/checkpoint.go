package activation

import (
	"context"
	"encoding/binary"
	"iter"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/wire"
)

// CheckpointATXs reads all ATXs for checkpoint.Source, row by row. Postgres sorts one range of identities at a time.
// The ranges grow from a very small one, so that the first row is early, to an eighth of all.
func CheckpointATXs(ctx context.Context, q store.Querier) iter.Seq2[checkpoint.ATX, error] {
	return func(yield func(checkpoint.ATX, error) bool) {
		for from, size := uint64(0), uint64(1<<20); from < 1<<32; from, size = from+size, min(from+size, 1<<29) {
			// The keys are the first bytes of identities, as signed numbers; from is their upper half.
			// No range has both signs.
			for a, err := range checkpointATXs(ctx, q, statement("checkpoint_atxs"), pgx.QueryExecModeCacheDescribe,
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
		var units pgtype.Int8
		var merged []byte
		rows := store.Query[checkpoint.ATX](ctx, q, sql, args...).IntoNamed(func(a *checkpoint.ATX) store.Columns {
			return store.Columns{
				"id":              &a.ID,
				"publish_epoch":   &a.PublishEpoch,
				"commitment":      &a.Commitment,
				"marriage_atx":    &a.Marriage,
				"vrf_nonce":       &a.VRFNonce,
				"base_height":     &a.BaseTickHeight,
				"tick_count":      &a.TickCount,
				"node_id":         &a.Smesher,
				"sequence":        &a.Sequence,
				"coinbase":        &a.Coinbase,
				"effective_units": &a.NumUnits,
				"units":           &units,
				"posts":           &merged,
			}
		})
		for a, err := range rows.Stream() {
			a.Units = make(map[wire.NodeID]uint32, 1)
			if units.Valid {
				a.Units[a.Smesher] = uint32(units.Int64)
			}
			// Each post of a merged ATX is an identity of 32 bytes, and its units in 8 bytes.
			for post := range slices.Chunk(merged, 32+8) {
				a.Units[wire.NodeID(post)] = uint32(binary.BigEndian.Uint64(post[32:]))
			}
			if !yield(a, err) {
				return
			}
		}
	}
}

// CheckpointMarriages reads all married identities.
func CheckpointMarriages(ctx context.Context, q store.Querier) ([]checkpoint.Marriage, error) {
	return store.Query[checkpoint.Marriage](ctx, q, statement("checkpoint_marriages")).
		IntoNamed(func(m *checkpoint.Marriage) store.Columns {
			return store.Columns{
				"marriage_id": &m.ID,
				"atx":         &m.ATX,
				"place":       &m.Index,
				"node_id":     &m.Smesher,
				"target":      &m.MarriedTo,
				"signature":   &m.Signature,
			}
		}).All()
}

// MaliciousIDs reads all malicious identities.
func MaliciousIDs(ctx context.Context, q store.Querier) (map[wire.NodeID]bool, error) {
	return store.Set[wire.NodeID](ctx, q, statement("malicious_ids"))
}
