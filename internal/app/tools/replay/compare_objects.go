package replay

import (
	"context"
	"encoding/hex"
	"time"

	"github.com/smeshery/smeshery/internal/app/tools/source"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// invalid is the validity of an ATX whose PoST is invalid.
const invalid = 2

func (r *run) comparePoets(ctx context.Context, batch []source.PoetProof) error {
	type row struct{ service, round []byte }
	keys := store.Column(batch, func(p *source.PoetProof) []byte { return p.Ref[:] })
	here, err := byID[wire.PoetProofRef](ctx, r, "PoET proofs", statement("compare_poets"),
		func(v *row) []any { return []any{&v.service, &v.round} }, keys)
	if err != nil {
		return err
	}
	for i := range batch {
		p := &batch[i]
		c := r.compare(source.PoetProofs, "poet proof "+p.Ref.String(), p.Place)
		v, ok := here[p.Ref]
		if r.stored(c, wire.HintPoet, wire.Hash32(p.Ref), ok) {
			same(c, "service_id", hex.EncodeToString(v.service), hex.EncodeToString(p.ServiceID))
			same(c, "round_id", string(v.round), p.RoundID)
		}
		r.tally(source.PoetProofs).Compared++
	}
	return nil
}

// stored reports a difference if the target does not have an object, unless that was rejected,
// which is reported already. It returns ok.
func (r *run) stored(c *comparison, k wire.Hint, hash wire.Hash32, ok bool) bool {
	if !r.rejected[validation.Missing{Hint: k, Hash: hash}] {
		same(c, "stored", ok, true)
	}
	return ok
}

// atxRow has the values that activation derived from an ATX.
type atxRow struct {
	epoch, units, weight, base, ticks, sequence, nonce, received int64
	node                                                         wire.NodeID
	coinbase                                                     wire.Address
	commitment, marriage                                         *wire.ATXID
	validity, version                                            int16
}

func (r *run) compareATXs(ctx context.Context, batch []source.ATX) error {
	keys := store.Column(batch, func(a *source.ATX) []byte { return a.ID[:] })
	here, err := byID[wire.ATXID](ctx, r, "ATXs", statement("compare_atxs"), (*atxRow).columns, keys)
	if err != nil {
		return err
	}
	for i := range batch {
		a := &batch[i]
		c := r.compare(source.ATXs, "atx "+a.ID.String(), a.Place)
		r.tally(source.ATXs).Compared++
		if v, ok := here[a.ID]; ok {
			v.compare(c, a)
		} else if a.Validity != invalid {
			r.stored(c, wire.HintATX, wire.Hash32(a.ID), false)
		}
	}
	return nil
}

func (v *atxRow) columns() []any {
	return []any{
		&v.epoch, &v.node, &v.units, &v.weight, &v.base, &v.ticks, &v.sequence,
		&v.nonce, &v.coinbase, &v.commitment, &v.marriage, &v.validity, &v.version, &v.received,
	}
}

func (v *atxRow) compare(c *comparison, a *source.ATX) {
	same(c, "publish_epoch", v.epoch, int64(a.PublishEpoch))
	same(c, "node_id", v.node, a.NodeID)
	same(c, "effective_num_units", v.units, int64(a.Units))
	same(c, "weight", uint64(v.weight), a.Weight)
	same(c, "base_tick_height", uint64(v.base), a.BaseHeight)
	same(c, "tick_count", uint64(v.ticks), a.Ticks)
	same(c, "sequence", uint64(v.sequence), a.Sequence)
	same(c, "vrf_nonce", uint64(v.nonce), a.VRFNonce)
	same(c, "coinbase", v.coinbase, a.Coinbase)
	sameOptional(c, "commitment_atx", v.commitment, a.Commitment)
	sameOptional(c, "marriage_atx", v.marriage, a.Marriage)
	same(c, "version", int(v.version), a.Version)
	// Nodes verify different labels, so only invalidity must be the same.
	same(c, "invalid", v.validity == invalid, a.Validity == invalid)
	same(c, "received", time.Unix(0, v.received).UTC(), a.Received.UTC())
}

func (r *run) compareBallots(ctx context.Context, batch []source.Ballot) error {
	type row struct {
		layer  int64
		atx    wire.ATXID
		ballot wire.Ballot
	}
	keys := store.Column(batch, func(b *source.Ballot) []byte { return b.ID[:] })
	here, err := byID[wire.BallotID](ctx, r, "ballots", statement("compare_ballots"),
		func(v *row) []any { return []any{&v.layer, &v.atx, &v.ballot} }, keys)
	if err != nil {
		return err
	}
	for i := range batch {
		b := &batch[i]
		c := r.compare(source.Ballots, "ballot "+b.ID.String(), b.Place)
		v, ok := here[b.ID]
		if r.stored(c, wire.HintBallot, wire.Pad32(b.ID), ok) {
			same(c, "layer", v.layer, int64(b.Layer))
			same(c, "atx", v.atx, b.ATX)
			same(c, "node_id", v.ballot.SmesherID, b.NodeID)
		}
		r.tally(source.Ballots).Compared++
	}
	return nil
}
