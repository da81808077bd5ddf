package db

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/tortoise"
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
	return store.Query[Layer](ctx, q, statement("layers_from"), from).All()
}

// SetCoin stores a layer's weak coin; the first one stays.
func (q queries) SetCoin(ctx context.Context, layer wire.LayerID, coin bool) error {
	return store.Exec(ctx, q, statement("set_coin"), layer, coin)
}

// SetProcessed marks the layers from first to last as processed.
func (q queries) SetProcessed(ctx context.Context, first, last wire.LayerID) error {
	return store.Exec(ctx, q, statement("set_processed"), first, last)
}

// LastProcessed is the highest layer that is marked as processed, or 0.
func (q queries) LastProcessed(ctx context.Context) (wire.LayerID, error) {
	return store.Query[wire.LayerID](ctx, q, statement("last_processed")).One()
}

// SetHashes stores the aggregated hashes with which the state applied layers.
func (q queries) SetHashes(ctx context.Context, steps ...mesh.Step) error {
	return store.Exec(ctx, q, statement("set_hashes"),
		slicesx.Map(steps, func(s *mesh.Step) int64 { return int64(s.Layer) }),
		slicesx.Map(steps, func(s *mesh.Step) []byte { return s.Opinion[:] }))
}

// LastFollowed is the highest layer that the state applied; 0 if there is none.
func (q queries) LastFollowed(ctx context.Context) (wire.LayerID, error) {
	return store.Query[wire.LayerID](ctx, q, statement("last_followed")).One()
}

// LastSettled is the last applied layer with a verified block; 0 if there is none.
func (q queries) LastSettled(ctx context.Context) (wire.LayerID, error) {
	return consensus.LastSettled(ctx, q)
}

// SetTrustedHistory replaces the trusted history.
func (q queries) SetTrustedHistory(ctx context.Context, h *tortoise.History) error {
	blob, err := codec.Encode(h)
	if err != nil {
		return fmt.Errorf("encode trusted history: %w", err)
	}
	return store.Exec(ctx, q, statement("set_trusted_history"), h.Last, blob)
}

// TrustedHistory reads the trusted history. It is empty if it ends before a layer.
func (q queries) TrustedHistory(ctx context.Context, from wire.LayerID) (h tortoise.History, _ error) {
	blobs, err := store.Query[[]byte](ctx, q, statement("trusted_history"), from).All()
	if len(blobs) == 0 {
		return h, err
	}
	err = codec.Decode(blobs[0], &h)
	return h, err
}

// Rewind makes a layer the last processed one, and deletes the unsigned rows after the current layer and its epoch.
func (q queries) Rewind(ctx context.Context, processed, current wire.LayerID, epoch wire.EpochID) error {
	return store.Exec(ctx, q, statement("rewind"), processed, current, epoch)
}

// ClearHashes deletes the aggregated hashes of layers above one, which are then no longer final.
func (q queries) ClearHashes(ctx context.Context, above wire.LayerID) error {
	return store.Exec(ctx, q, statement("clear_hashes"), above)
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
	return store.Exec(ctx, q, statement("set_validity"),
		slicesx.Map(decisions, func(v *Validity) []byte { return v.Block[:] }),
		slicesx.Map(decisions, func(v *Validity) int64 { return int64(v.Layer) }),
		slicesx.Map(decisions, func(v *Validity) bool { return v.Valid }))
}

// ValidityFrom reads decisions of layers from one on.
func (q queries) ValidityFrom(ctx context.Context, from wire.LayerID) ([]Validity, error) {
	return store.Query[Validity](ctx, q, statement("validity_from"), from).All()
}

// Certificates reads the outputs of a layer.
func (q queries) Certificates(ctx context.Context, layer wire.LayerID) ([]block.Row, error) {
	return store.Query[block.Row](ctx, q, statement("certificates"), layer).Into(func(r *block.Row) []any {
		return []any{&r.Block, &r.Certificate, &r.Valid}
	}).All()
}

// OutputsFrom reads the outputs of the layers from one on, without their certificates.
func (q queries) OutputsFrom(ctx context.Context, from wire.LayerID) (map[wire.LayerID][]block.Row, error) {
	type output struct {
		layer wire.LayerID
		block.Row
	}
	rows, err := store.Query[output](ctx, q, statement("outputs_from"), from).Into(func(o *output) []any {
		return []any{&o.layer, &o.Block, &o.Valid}
	}).All()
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
	layer := int64(s.Layer)
	id := s.Certificate.BlockID
	if err := store.Exec(ctx, q, statement("upsert_certificate"), layer, id, blob); err != nil {
		return err
	}
	return store.Exec(ctx, q, statement("set_certificates"), layer, s.Valid, s.Invalid)
}

// InsertOutput stores the output of local hare; an existing row of the block does not
// change.
func (q queries) InsertOutput(ctx context.Context, layer wire.LayerID, row *block.Row) error {
	return store.Exec(ctx, q, statement("insert_output"), layer, row.Block, row.Valid)
}

// InsertBeacon stores an epoch's beacon; a stored one stays unless overwrite.
func (q queries) InsertBeacon(ctx context.Context, epoch wire.EpochID, beacon wire.Beacon, overwrite bool) error {
	if overwrite {
		return store.Exec(ctx, q, statement("replace_beacon"), epoch, beacon)
	}
	return store.Exec(ctx, q, statement("insert_beacon"), epoch, beacon)
}

// Beacons reads all beacons.
func (q queries) Beacons(ctx context.Context) (map[wire.EpochID]wire.Beacon, error) {
	return store.Map[wire.EpochID, wire.Beacon](ctx, q, statement("beacons"))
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
	if err := store.Exec(ctx, q, statement("claim_network"), h.Genesis, h.Restored); err != nil {
		return stored, err
	}
	return store.Query[History](ctx, q, statement("network")).One()
}

// SetRestored changes History.Restored, if the tables are claimed.
func SetRestored(ctx context.Context, q store.Execer, layer wire.LayerID) error {
	return store.Exec(ctx, q, statement("set_restored"), layer)
}
