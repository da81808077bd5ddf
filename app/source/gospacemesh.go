package source

import (
	"context"
	"fmt"
)

func goSpacemeshLayout() layout {
	return layout{
		format:         GoSpacemesh,
		tables:         goSpacemeshTables(),
		allATXs:        atxsByRange,
		atxsWhere:      statement("atxs_where"),
		isNewest:       statement("is_newest"),
		postsOf:        statement("posts_of"),
		atxsByIdentity: statement("atxs_by_identity"),
		newestAccounts: statement("newest_accounts"),
		lastApplied:    statement("last_applied"),
	}
}

// goSpacemeshTables returns the tables of all kinds (spec 04 §13, spec 06 §15, spec 07 §3.2).
func goSpacemeshTables() map[Kind]table {
	return map[Kind]table{
		PoetProofs: {names: []string{"poets"}, key: "ref", body: "blob", columns: []column{
			col("ref"), col("blob", "poet"), col("service_id"), col("round_id"),
		}},
		ATXs: {names: []string{"atxs"}, joined: "atx_blobs", key: "id", body: "blob",
			order: []string{"publish_epoch", "received_ns"}, columns: []column{
				col("id"), col("publish_epoch", "epoch"), col("node_id", "pubkey"), col("received_ns", "received"),
				col("effective_num_units"), col("weight"), col("base_tick_height"), col("tick_count"), col("sequence"),
				col("vrf_nonce", "nonce"), col("coinbase"), col("commitment_atx"), col("validity"),
				maybe("NULL", col("marriage_atx")), inJoined(maybe("1", col("version"))), inJoined(col("blob", "atx")),
			}},
		ActiveSets: {names: []string{"activesets"}, key: "id", body: "blob", order: []string{"epoch"},
			columns: []column{
				col("id", "hash"), col("epoch"), col("blob", "active_set"),
			}},
		Beacons: {names: []string{"beacons"}, order: []string{"epoch"}, columns: []column{col("epoch"), col("beacon")}},
		Transactions: {names: []string{"transactions"}, key: "id", body: "raw", order: []string{"layer"},
			columns: []column{
				col("id"), col("raw", "tx"), col("header"), col("result"), col("layer"), col("block"),
				col("principal"), col("nonce"), maybe("NULL", col("received_ns", "timestamp")),
			}},
		Ballots: {names: []string{"ballots"}, key: "id", body: "blob", order: []string{"layer", "id"},
			columns: []column{
				col("id"), col("layer"), col("atx"), col("node_id", "pubkey"), col("blob", "ballot"),
			}},
		Blocks: {names: []string{"blocks"}, key: "id", body: "blob", order: []string{"layer", "id"}, columns: []column{
			col("id"), col("layer"), col("validity"), col("blob", "block"),
		}},
		Certificates: {names: []string{"certificates"}, order: []string{"layer"}, columns: []column{
			col("layer"), col("block"), col("blob", "cert"), col("valid"),
		}},
		Layers: {names: []string{"layers"}, order: []string{"layer"}, columns: []column{
			col("layer", "id"), col("weak_coin"), col("processed"), col("applied_block"),
			col("state_hash"), col("aggregated_hash"),
		}},
		Accounts: {names: []string{"accounts"}, order: []string{"layer_updated", "address"}, columns: []column{
			col("address"), col("balance"), col("next_nonce"), col("layer_updated"), col("template"), col("state"),
		}},
		Rewards: {names: []string{"rewards"}, order: []string{"layer"}, columns: []column{
			col("node_id", "pubkey"), col("coinbase"), col("layer"), col("total_reward"), col("layer_reward"),
		}},
		Identities: {names: []string{"identities"}, key: "node_id", body: "proof", columns: []column{
			col("node_id", "pubkey"), col("proof"), maybe("NULL", col("received_ns", "received")),
		}},
		malfeasance: {names: []string{"malfeasance"}, optional: true, columns: []column{
			col("node_id", "pubkey"), col("proof"),
		}},
		recovery: {names: []string{"recovery"}, optional: true, columns: []column{stored("layer", "restore")}},
		Marriages: {names: []string{"marriages"}, optional: true, columns: []column{
			col("node_id", "pubkey"), col("atx", "marriage_atx"), maybe("NULL", col("id")),
			maybe("NULL", col("marriage_idx")), maybe("NULL", col("marriage_target")),
			maybe("NULL", col("marriage_sig")),
		}},
	}
}

// atxsByRange returns the ATXs of a state.sql in the order of epochs, without sorting their blobs.
func atxsByRange(ctx context.Context, d *database) rawRows {
	return func(visit func(*fields) bool) error {
		ranges, err := atxRanges(ctx, d)
		if err != nil {
			return &Error{Path: d.path, Err: fmt.Errorf("%s: %w", ATXs, err)}
		}
		for _, r := range ranges {
			more := true
			rows := d.atxRows(ctx, statement("in_range"), r.epoch, r.firstRowID)
			err := rows(func(f *fields) bool {
				more = visit(f)
				return more
			})
			if err != nil || !more {
				return err
			}
		}
		return nil
	}
}

// atxRange is a range of rowids in which an epoch has ATXs.
type atxRange struct{ epoch, firstRowID int64 }

func atxRanges(ctx context.Context, d *database) (ranges []atxRange, err error) {
	rows, err := d.db.QueryContext(ctx, statement("atx_ranges"))
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var r atxRange
		if err := rows.Scan(&r.epoch, &r.firstRowID); err != nil {
			return nil, err
		}
		ranges = append(ranges, r)
	}
	return ranges, rows.Err()
}
