package db

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Layer is a row of layers.
type Layer struct {
	Layer     wire.LayerID
	Coin      *bool
	Processed bool
	// Hash is nil if the state has not applied the layer.
	Hash *wire.Hash32
}

// LayersFrom reads the rows of layers from one on, in ascending order.
func (q queries) LayersFrom(ctx context.Context, from wire.LayerID) ([]Layer, error) {
	rows, err := q.Query(ctx, layersFromSQL, int64(from))
	if err != nil {
		return nil, fmt.Errorf("read layers: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (l Layer, err error) {
		var layer int64
		var hash []byte
		if err = row.Scan(&layer, &l.Coin, &l.Processed, &hash); err != nil {
			return l, err
		}
		l.Layer = wire.LayerID(layer)
		if hash != nil {
			h := wire.Hash32(hash)
			l.Hash = &h
		}
		return l, nil
	})
	if err != nil {
		return nil, fmt.Errorf("read layers: %w", err)
	}
	return out, nil
}

// SetCoin stores a layer's weak coin; the first one stays.
func (q queries) SetCoin(ctx context.Context, layer wire.LayerID, coin bool) error {
	return exec(ctx, q, "store weak coin", setCoinSQL, int64(layer), coin)
}

// SetProcessed marks the layers from first to last as processed.
func (q queries) SetProcessed(ctx context.Context, first, last wire.LayerID) error {
	return exec(ctx, q, "mark layers processed", setProcessedSQL, int64(first), int64(last))
}

// LastProcessed is the highest layer that is marked as processed, or 0.
func (q queries) LastProcessed(ctx context.Context) (wire.LayerID, error) {
	n, err := one[int64](ctx, q, lastProcessedSQL)
	return wire.LayerID(n), err
}

// SetHashes stores the aggregated hashes with which the state applied layers.
func (q queries) SetHashes(ctx context.Context, steps ...mesh.Step) error {
	return exec(ctx, q, "store aggregated hashes", setHashesSQL,
		store.Column(steps, func(s *mesh.Step) int64 { return int64(s.Layer) }),
		store.Column(steps, func(s *mesh.Step) []byte { return s.Opinion[:] }))
}

// LastFollowed is the highest layer that the state applied; 0 if there is none.
func (q queries) LastFollowed(ctx context.Context) (wire.LayerID, error) {
	var layer *int64
	if err := q.QueryRow(ctx, lastFollowedSQL).Scan(&layer); err != nil {
		return 0, fmt.Errorf("read last followed layer: %w", err)
	}
	if layer == nil {
		return 0, nil
	}
	return wire.LayerID(*layer), nil
}

// Rewind makes a layer the last processed one, and deletes the unsigned rows after the present layer and its epoch.
func (q queries) Rewind(ctx context.Context, processed, present wire.LayerID, epoch wire.EpochID) error {
	return exec(ctx, q, "rewind layers", rewindSQL, int64(processed), int64(present), int64(epoch))
}

// ClearHashes deletes the aggregated hashes of layers above one.
func (q queries) ClearHashes(ctx context.Context, above wire.LayerID) error {
	return exec(ctx, q, "clear aggregated hashes", clearHashesSQL, int64(above))
}

// Validity is the tortoise's decision about a block.
type Validity struct {
	Block wire.BlockID
	Layer wire.LayerID
	Valid bool
}

// SetValidity stores the tortoise's decisions in layers.
func (q queries) SetValidity(ctx context.Context, steps []mesh.Step) error {
	var decisions []Validity
	// Ballots can name a block with several layers or heights, and a statement changes a row only once.
	index := make(map[wire.BlockID]int)
	for i := range steps {
		for _, v := range steps[i].Validity {
			if at, again := index[v.ID]; again {
				decisions[at].Valid = v.Valid
				continue
			}
			index[v.ID] = len(decisions)
			decisions = append(decisions, Validity{v.ID, steps[i].Layer, v.Valid})
		}
	}
	if len(decisions) == 0 {
		return nil
	}
	return exec(ctx, q, "store block validity", setValiditySQL,
		store.Column(decisions, func(v *Validity) []byte { return v.Block[:] }),
		store.Column(decisions, func(v *Validity) int64 { return int64(v.Layer) }),
		store.Column(decisions, func(v *Validity) bool { return v.Valid }))
}

// ValidityFrom reads decisions of layers from one on.
func (q queries) ValidityFrom(ctx context.Context, from wire.LayerID) ([]Validity, error) {
	rows, err := q.Query(ctx, validityFromSQL, int64(from))
	if err != nil {
		return nil, fmt.Errorf("read block validity: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (v Validity, err error) {
		var id []byte
		var layer int64
		if err = row.Scan(&id, &layer, &v.Valid); err == nil {
			v.Block, v.Layer = wire.BlockID(id), wire.LayerID(layer)
		}
		return v, err
	})
	if err != nil {
		return nil, fmt.Errorf("read block validity: %w", err)
	}
	return out, nil
}

// Certificates reads the outputs of a layer.
func (q queries) Certificates(ctx context.Context, layer wire.LayerID) ([]block.Row, error) {
	rows, err := q.Query(ctx, certificatesSQL, int64(layer))
	if err != nil {
		return nil, fmt.Errorf("read certificates: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (r block.Row, err error) {
		var id, blob []byte
		if err = row.Scan(&id, &blob, &r.Valid); err != nil {
			return r, err
		}
		r.Block = wire.BlockID(id)
		if blob != nil {
			r.Certificate = new(wire.Certificate)
			err = codec.Decode(blob, r.Certificate)
		}
		return r, err
	})
	if err != nil {
		return nil, fmt.Errorf("read certificates of layer %d: %w", layer, err)
	}
	return out, nil
}

// OutputsFrom reads the outputs of the layers from one on, without their certificates.
func (q queries) OutputsFrom(ctx context.Context, from wire.LayerID) (map[wire.LayerID][]block.Row, error) {
	type output struct {
		layer wire.LayerID
		block.Row
	}
	rows, err := store.Collect(ctx, q, "outputs", func(o *output) []any {
		return []any{&o.layer, store.Fixed(o.Block[:]), &o.Valid}
	}, outputsFromSQL, int64(from))
	out := make(map[wire.LayerID][]block.Row, len(rows))
	for _, o := range rows {
		out[o.layer] = append(out[o.layer], o.Row)
	}
	return out, err
}

// SaveCertificate stores what the certifier decided.
func (q queries) SaveCertificate(ctx context.Context, s *block.Save) error {
	blob, err := codec.Encode(&s.Certificate)
	if err != nil {
		return fmt.Errorf("encode certificate: %w", err)
	}
	layer, id := int64(s.Layer), s.Certificate.BlockID
	if err := exec(ctx, q, "store certificate", upsertCertificateSQL, layer, id[:], blob); err != nil {
		return err
	}
	bytes := func(id *wire.BlockID) []byte { return id[:] }
	if err := exec(ctx, q, "mark certificates", setCertificatesSQL, layer, store.Column(s.Valid, bytes),
		true); err != nil {
		return err
	}
	return exec(ctx, q, "mark certificates", setCertificatesSQL, layer, store.Column(s.Invalid, bytes), false)
}

// InsertOutput stores the output of local hare; an existing row of the block does not
// change.
func (q queries) InsertOutput(ctx context.Context, layer wire.LayerID, row *block.Row) error {
	return exec(ctx, q, "store hare output", insertOutputSQL, int64(layer), row.Block[:], row.Valid)
}

// InsertBeacon stores an epoch's beacon; a stored one stays unless overwrite.
func (q queries) InsertBeacon(ctx context.Context, epoch wire.EpochID, beacon wire.Beacon, overwrite bool) error {
	return exec(ctx, q, "store beacon", insertBeaconSQL, int64(epoch), beacon[:], overwrite)
}

// Beacons reads all beacons.
func (q queries) Beacons(ctx context.Context) (map[wire.EpochID]wire.Beacon, error) {
	rows, err := q.Query(ctx, beaconsSQL)
	if err != nil {
		return nil, fmt.Errorf("read beacons: %w", err)
	}
	out := make(map[wire.EpochID]wire.Beacon)
	var epoch int64
	var beacon []byte
	_, err = pgx.ForEachRow(rows, []any{&epoch, &beacon}, func() error {
		out[wire.EpochID(epoch)] = wire.Beacon(beacon)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read beacons: %w", err)
	}
	return out, nil
}

// History identifies the chain of layers that the tables belong to.
type History struct {
	// Genesis is the network's id.
	Genesis wire.Hash20
	// Restored is the layer that a checkpoint was restored at; 0 without one.
	Restored wire.LayerID
}

// Claim binds the tables to a history at the first start, and returns the one that they
// are bound to.
func (q queries) Claim(ctx context.Context, h History) (stored History, err error) {
	if err := exec(ctx, q, "claim network", claimNetworkSQL, h.Genesis[:], int64(h.Restored)); err != nil {
		return stored, err
	}
	var id []byte
	var restored int64
	if err := q.QueryRow(ctx, networkSQL).Scan(&id, &restored); err != nil {
		return stored, fmt.Errorf("read network: %w", err)
	}
	return History{wire.Hash20(id), wire.LayerID(restored)}, nil
}

func exec(ctx context.Context, q store.Execer, what, sql string, args ...any) error {
	if _, err := q.Exec(ctx, sql, args...); err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	return nil
}
