package replay

import (
	"context"
	"fmt"
	"maps"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/contract"
)

// invalidValidity is the validity of an ATX whose PoST is invalid.
const invalidValidity = 2

var (
	poets   = table[history.PoetProof]{kind: history.PoetProofs, statement: "compare_poets", describe: poetRow}
	atxs    = table[history.ATX]{kind: history.ATXs, statement: "compare_atxs", describe: atxRow}
	ballots = table[history.Ballot]{kind: history.Ballots, statement: "compare_ballots", describe: ballotRow}
	blocks  = table[history.Block]{kind: history.Blocks, statement: "compare_blocks", describe: blockRow}
	layers  = table[history.Layer]{kind: history.Layers, statement: "compare_layers", describe: layerRow}
	mempool = table[history.Transaction]{kind: history.Transactions, statement: "compare_pending", describe: pendingRow}

	certificates = table[history.Certificate]{
		kind: history.Certificates, statement: "compare_certificates", describe: certificateRow,
	}
	beacons = table[history.Beacon]{
		kind: history.Beacons, statement: "compare_beacons", describe: beaconRow, presence: "known",
	}
	accounts = table[history.Account]{
		kind: history.Accounts, statement: "compare_accounts", describe: accountRow, complete: true,
	}
	rewards = table[history.Reward]{
		kind: history.Rewards, statement: "compare_rewards", describe: rewardRow, complete: true,
	}
	results = table[history.Transaction]{
		kind: history.Transactions, statement: "compare_results", describe: resultRow,
		presence: "applied", complete: true,
	}
	identities = table[history.Identity]{
		kind: history.Identities, statement: "compare_malicious", describe: identityRow,
		presence: "malicious", complete: true,
	}
	marriages = table[history.Marriage]{
		kind: history.Marriages, statement: "compare_marriages", describe: marriageRow, complete: true,
	}
)

// row returns the row of a submitted object. If it is missing because it was rejected, that is reported already.
func (o object) row(f fields) row {
	return row{o.name, o.place, f, func(_ context.Context, r *run, field string) (bool, error) {
		return field == stored && (o.mayBeInvalid || r.rejected[o.id()]), nil
	}}
}

// decided leaves out the values that the other node did not have yet.
func decided(f fields) fields {
	maps.DeleteFunc(f, func(_ string, v any) bool { return text(v) == none })
	return f
}

func poetRow(p *history.PoetProof) row {
	return poetProof(p).row(fields{"service_id": p.ServiceID, "round_id": []byte(p.RoundID)})
}

func atxRow(a *history.ATX) row {
	return atx(a).row(fields{
		"publish_epoch": a.PublishEpoch, "node_id": a.NodeID, "effective_num_units": a.Units, "weight": a.Weight,
		"base_tick_height": a.BaseHeight, "tick_count": a.Ticks, "sequence": a.Sequence, "vrf_nonce": a.VRFNonce,
		"coinbase": a.Coinbase, "commitment_atx": a.Commitment, "marriage_atx": a.Marriage, "version": a.Version,
		"received": a.Received.UnixNano(),
		"invalid":  a.Validity == invalidValidity, // nodes verify different labels, so only that must be the same
	})
}

func ballotRow(b *history.Ballot) row {
	return ballot(b).row(fields{"layer": b.Layer, "atx": b.ATX, "node_id": b.NodeID, "blob": b.Blob})
}

func blockRow(b *history.Block) row {
	return block(b).row(decided(fields{"layer": b.Layer, "validity": b.Validity}))
}

func layerRow(l *history.Layer) row {
	f := fields{
		"weak_coin": l.WeakCoin, "applied_block": l.Applied, "state_hash": l.Root, "aggregated_hash": l.Aggregated,
	}
	if l.Processed {
		f["processed"] = true
	}
	return row{name: "layer " + text(l.Layer), place: l.Place, fields: decided(f)}
}

func pendingRow(t *history.Transaction) row {
	return transaction(t).row(fields{"applied": false, "header": t.Header})
}

func resultRow(t *history.Transaction) row {
	return transaction(t).row(fields{"layer": t.Layer, "block": t.Block, "header": t.Header, "result": t.Result})
}

// certificateRow excuses a missing certificate that the target cannot validate. It does not count as compared.
func certificateRow(c *history.Certificate) row {
	name := fmt.Sprintf("certificate of block %x in layer %d", c.Block[:], c.Layer)
	excuse := func(ctx context.Context, r *run, field string) (bool, error) {
		if field != "certified" || c.Blob == nil {
			return false, nil
		}
		result, err := r.importLayer(ctx, history.Certificates, name,
			contract.LayerData{Layer: c.Layer, Certificate: c.Blob})
		if !committeeUnknown(&result) {
			return false, err
		}
		r.tally(history.Certificates).Compared--
		return true, err
	}
	return row{name, c.Place, fields{"valid": c.Valid, "certified": c.Blob != nil}, excuse}
}

func beaconRow(b *history.Beacon) row {
	return row{name: "beacon of epoch " + text(b.Epoch), place: b.Place, fields: fields{"beacon": b.Beacon}}
}

func accountRow(a *history.Account) row {
	f := fields{"balance": a.Balance, "next_nonce": a.NextNonce, "template": a.Template, "state": a.State}
	return row{name: fmt.Sprintf("account %x of layer %d", a.Address[:], a.Layer), place: a.Place, fields: f}
}

func rewardRow(r *history.Reward) row {
	f := fields{"coinbase": r.Coinbase, "total_reward": r.Total, "layer_reward": r.LayerReward}
	return row{name: fmt.Sprintf("reward of %x for layer %d", r.NodeID[:], r.Layer), place: r.Place, fields: f}
}

func identityRow(i *history.Identity) row {
	return row{name: "identity " + text(i.NodeID), place: i.Place}
}

func marriageRow(m *history.Marriage) row {
	return row{name: "marriage of " + text(m.NodeID), place: m.Place, fields: fields{"marriage_atx": m.ATX}}
}
