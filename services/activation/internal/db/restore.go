package db

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// LocalTx reads what this node's identities build on. An identity whose preserved ATXs still wait for validation has a
// second entry, for the last of these ATXs.
func LocalTx(ctx context.Context, tx pgx.Tx, versions atx.Versions) ([]checkpoint.Local, error) {
	preserved, err := lastPreserved(ctx, tx, versions)
	if err != nil {
		return nil, err
	}
	query := store.Query[checkpoint.Local](ctx, tx, statement("local_identities")).
		Into(func(l *checkpoint.Local) []any { return []any{&l.Smesher, &l.Latest, &l.Commitment, &l.Positioning} })
	var all []checkpoint.Local
	err = query.Each(func(local checkpoint.Local) {
		all = append(all, local)
		if last, ok := preserved[local.Smesher]; ok {
			all = append(all, checkpoint.Local{Smesher: local.Smesher, Latest: last.ID})
		}
	})
	return all, err
}

// lastPreserved returns each identity's last ATX among those that an import or a recovery has left for the next start.
func lastPreserved(ctx context.Context, tx pgx.Tx, versions atx.Versions) (map[wire.NodeID]signing.Link, error) {
	last := make(map[wire.NodeID]signing.Link)
	return last, store.Query[[]byte](ctx, tx, statement("preserved_blobs")).Each(func(blob []byte) {
		if m, err := atx.Decode(blob, versions); err == nil && m.PublishEpoch() >= last[m.NodeID()].Publish {
			last[m.NodeID()] = signing.Link{Publish: m.PublishEpoch(), ID: m.ID}
		}
	})
}

// archived returns a subquery of the ATXs in an archived schema, also those that were not validated yet.
func archived(archive string) string {
	return fmt.Sprintf(`(SELECT id, received, blob FROM %[1]s.atxs LEFT JOIN %[1]s.atx_blobs USING (seq)
		UNION ALL SELECT id, received, blob FROM %[1]s.preserved)`, pgx.Identifier{archive}.Sanitize())
}

// ErrNoATX is returned for the links of an ATX that is not stored.
var ErrNoATX = errors.New("ATX not stored")

// StoredTx reports whether an ATX is stored.
func StoredTx(ctx context.Context, tx pgx.Tx, id wire.ATXID) (bool, error) {
	return store.Query[bool](ctx, tx, statement("is_stored"), id).One()
}

// LinksTx reads what an ATX of the archived schema refers to.
func LinksTx(
	ctx context.Context, tx pgx.Tx, archive string, id wire.ATXID, golden wire.ATXID, versions atx.Versions,
) (checkpoint.Links, error) {
	blob, err := store.Query[[]byte](ctx, tx,
		"SELECT blob FROM "+archived(archive)+" AS a WHERE id = $1 ORDER BY blob IS NULL LIMIT 1",
		id).One()
	if store.NotFound(err) {
		return checkpoint.Links{}, ErrNoATX
	}
	if err != nil {
		return checkpoint.Links{}, err
	}
	if blob == nil {
		return checkpoint.Links{FromCheckpoint: true}, nil
	}
	m, err := atx.Decode(blob, versions)
	if err != nil {
		return checkpoint.Links{}, err
	}
	deps := m.Dependencies(golden)
	return checkpoint.Links{PublishEpoch: m.PublishEpoch(), Previous: deps.ATXs, PoetProofs: deps.Poets}, nil
}

// PreserveTx copies ATXs and PoET proofs from the archived schema: the ATXs to be validated again,
// the proofs as they are. Proofs that pending ATXs of local identities refer to are copied, too.
func PreserveTx(ctx context.Context, tx pgx.Tx, archive string, p *checkpoint.Preserved) error {
	from := pgx.Identifier{archive}.Sanitize()
	if _, err := tx.Exec(ctx, `INSERT INTO preserved (id, received, blob)
		SELECT a.* FROM unnest($1::bytea[]) WITH ORDINALITY AS w (id, n),
		LATERAL (SELECT * FROM `+archived(archive)+` AS a WHERE a.id = w.id AND blob IS NOT NULL LIMIT 1) AS a
		ORDER BY w.n`,
		p.ATXs); err != nil {
		return fmt.Errorf("preserve ATXs: %w", err)
	}
	if _, err := tx.Exec(ctx, `INSERT INTO poet_proofs SELECT * FROM `+from+`.poet_proofs
		WHERE ref = ANY ($1::bytea[]) OR ref IN (SELECT poet_ref FROM challenges WHERE poet_ref IS NOT NULL)`,
		p.PoetProofs); err != nil {
		return fmt.Errorf("preserve PoET proofs: %w", err)
	}
	return nil
}

// RestoreTx writes the ATXs and marriages in a batch of a checkpoint. The ATXs follow lastSeq in the feed.
func RestoreTx(
	ctx context.Context, tx pgx.Tx, batch *checkpoint.Batch, lastSeq int64, versionAt func(wire.EpochID) uint8,
) error {
	rows := make([]ATX, len(batch.ATXs))
	for i := range rows {
		rows[i] = restored(&batch.ATXs[i])
		rows[i].Seq = lastSeq + 1 + int64(i)
		rows[i].Version = versionAt(batch.ATXs[i].PublishEpoch)
	}
	if err := CopyATXsTx(ctx, tx, rows); err != nil {
		return err
	}
	if len(batch.Marriages) == 0 {
		return nil
	}
	change := new(atx.MarriageChange)
	for i := range batch.Marriages {
		m := &batch.Marriages[i]
		if m.Index < 0 || m.Index > math.MaxInt16 {
			return fmt.Errorf("%w: marriage %d has an index of %d", checkpoint.ErrStore, m.ID, m.Index)
		}
		change.Insert = append(change.Insert, atx.Marriage{
			ID: atx.MarriageID(m.ID), NodeID: m.Smesher, ATX: m.ATX, Index: m.Index,
			Target: m.MarriedTo, Signature: m.Signature,
		})
	}
	_, err := WriteTx(ctx, tx, &Changes{Marriage: change})
	return err
}

// DeleteRepeatedTx deletes all but the first row of ATXs that were restored more than once.
func DeleteRepeatedTx(ctx context.Context, tx pgx.Tx, ids []wire.ATXID) error {
	if len(ids) == 0 {
		return nil
	}
	if err := store.Exec(ctx, tx, statement("delete_repeated"), ids); err != nil {
		return err
	}
	return store.Exec(ctx, tx, statement("count_again"))
}

// restored returns the row of an ATX, which has neither blob nor time because it is from a
// checkpoint (spec 04 §18).
func restored(a *checkpoint.ATX) ATX {
	row := &atx.Row{
		ID: a.ID, PublishEpoch: a.PublishEpoch, NodeID: a.Smesher, EffectiveUnits: a.NumUnits,
		VRFNonce: a.VRFNonce, Coinbase: a.Coinbase, BaseHeight: a.BaseTickHeight, Ticks: a.TickCount,
		Weight: a.Weight(), Sequence: a.Sequence,
	}
	if !wire.IsZero(a.Commitment) {
		row.Commitment = &a.Commitment
	}
	if !wire.IsZero(a.Marriage) {
		row.MarriageATX = &a.Marriage
	}
	out := ATX{Row: row}
	for id, units := range a.Units {
		out.Posts = append(out.Posts, atx.Post{NodeID: id, Units: units})
	}
	slices.SortFunc(out.Posts, func(a, b atx.Post) int { return wire.Compare(a.NodeID, b.NodeID) })
	return out
}

// Preserved is an ATX that waits for validation.
type Preserved struct {
	Place    int64
	ID       wire.ATXID
	Received int64
	Blob     []byte
}

// ReadPreserved reads the next ATXs, in order.
func ReadPreserved(ctx context.Context, q store.Querier, limit int) ([]Preserved, error) {
	return store.Query[Preserved](ctx, q, statement("preserved"), limit).All()
}

// DeletePreserved deletes ATXs up to a place.
func DeletePreserved(ctx context.Context, db store.Execer, through int64) error {
	return store.Exec(ctx, db, statement("delete_preserved"), through)
}
