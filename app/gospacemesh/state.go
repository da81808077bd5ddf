package gospacemesh

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/rowfile"
)

// StateLayout describes where a state.sql has its rows.
func StateLayout() rowfile.Layout {
	return rowfile.Layout{
		Format:         history.GoSpacemesh,
		Tables:         StateTables(),
		AllATXs:        atxsByRange,
		ATXsWhere:      statement("atxs_where"),
		IsNewest:       statement("is_newest"),
		PostsOf:        statement("posts_of"),
		ATXsByIdentity: statement("atxs_by_identity"),
		NewestAccounts: statement("newest_accounts"),
		LastApplied:    statement("last_applied"),
	}
}

// StateTables returns the tables of all kinds (spec 04 §13, spec 06 §15, spec 07 §3.2).
func StateTables() map[history.Kind]rowfile.Table {
	col := rowfile.Col
	return map[history.Kind]rowfile.Table{
		history.PoetProofs: {Names: []string{"poets"}, Key: "ref", Body: "blob", Columns: []rowfile.Column{
			col("ref"), col("blob", "poet"), col("service_id"), col("round_id"),
		}},
		history.ATXs: {Names: []string{"atxs"}, Joined: "atx_blobs", Key: "id", Body: "blob",
			Order: []string{"publish_epoch", "received_ns"}, Columns: []rowfile.Column{
				col("id"), col("publish_epoch", "epoch"), col("node_id", "pubkey"), col("received_ns", "received"),
				col("effective_num_units"), col("weight"), col("base_tick_height"), col("tick_count"), col("sequence"),
				col("vrf_nonce", "nonce"), col("coinbase"), col("commitment_atx"), col("validity"),
				rowfile.Maybe("NULL", col("marriage_atx")), rowfile.InJoined(rowfile.Maybe("1", col("version"))),
				rowfile.InJoined(col("blob", "atx")),
			}},
		history.ActiveSets: {Names: []string{"activesets"}, Key: "id", Body: "blob", Order: []string{"epoch"},
			Columns: []rowfile.Column{
				col("id", "hash"), col("epoch"), col("blob", "active_set"),
			}},
		history.Beacons: {Names: []string{"beacons"}, Order: []string{"epoch"},
			Columns: []rowfile.Column{col("epoch"), col("beacon")}},
		history.Transactions: {Names: []string{"transactions"}, Key: "id", Body: "raw", Order: []string{"layer"},
			Columns: []rowfile.Column{
				col("id"), col("raw", "tx"), col("header"), col("result"), col("layer"), col("block"),
				col("principal"), col("nonce"), rowfile.Maybe("NULL", col("received_ns", "timestamp")),
			}},
		history.Ballots: {Names: []string{"ballots"}, Key: "id", Body: "blob", Order: []string{"layer", "id"},
			Columns: []rowfile.Column{
				col("id"), col("layer"), col("atx"), col("node_id", "pubkey"), col("blob", "ballot"),
			}},
		history.Blocks: {Names: []string{"blocks"}, Key: "id", Body: "blob", Order: []string{"layer", "id"},
			Columns: []rowfile.Column{
				col("id"), col("layer"), col("validity"), col("blob", "block"),
			}},
		history.Certificates: {Names: []string{"certificates"}, Order: []string{"layer"}, Columns: []rowfile.Column{
			col("layer"), col("block"), col("blob", "cert"), col("valid"),
		}},
		history.Layers: {Names: []string{"layers"}, Order: []string{"layer"}, Columns: []rowfile.Column{
			col("layer", "id"), col("weak_coin"), col("processed"), col("applied_block"),
			col("state_hash"), col("aggregated_hash"),
		}},
		history.Accounts: {Names: []string{"accounts"}, Order: []string{"layer_updated", "address"},
			Columns: []rowfile.Column{
				col("address"), col("balance"), col("next_nonce"), col("layer_updated"), col("template"), col("state"),
			}},
		history.Rewards: {Names: []string{"rewards"}, Order: []string{"layer"}, Columns: []rowfile.Column{
			col("node_id", "pubkey"), col("coinbase"), col("layer"), col("total_reward"), col("layer_reward"),
		}},
		history.Identities: {Names: []string{"identities"}, Key: "node_id", Body: "proof", Columns: []rowfile.Column{
			col("node_id", "pubkey"), col("proof"), rowfile.Maybe("NULL", col("received_ns", "received")),
		}},
		rowfile.Malfeasance: {Names: []string{"malfeasance"}, Optional: true, Columns: []rowfile.Column{
			col("node_id", "pubkey"), col("proof"),
		}},
		rowfile.Recovery: {Names: []string{"recovery"}, Optional: true,
			Columns: []rowfile.Column{rowfile.Stored("layer", "restore")}},
		history.Marriages: {Names: []string{"marriages"}, Optional: true, Columns: []rowfile.Column{
			col("node_id", "pubkey"), col("atx", "marriage_atx"), rowfile.Maybe("NULL", col("id")),
			rowfile.Maybe("NULL", col("marriage_idx")), rowfile.Maybe("NULL", col("marriage_target")),
			rowfile.Maybe("NULL", col("marriage_sig")),
		}},
	}
}

// atxsByRange returns the ATXs of a state.sql in the order of epochs, without sorting their blobs.
func atxsByRange(ctx context.Context, d *rowfile.Database) rowfile.RawRows {
	return func(visit func(*rowfile.Fields) bool) error {
		ranges, err := atxRanges(ctx, d)
		if err != nil {
			return &history.Error{Path: d.Path, Err: fmt.Errorf("%s: %w", history.ATXs, err)}
		}
		for _, r := range ranges {
			more := true
			rows := d.ATXRows(ctx, statement("in_range"), r.epoch, r.firstRowID)
			err := rows(func(f *rowfile.Fields) bool {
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

func atxRanges(ctx context.Context, d *rowfile.Database) (ranges []atxRange, err error) {
	rows, err := d.DB.QueryContext(ctx, statement("atx_ranges"))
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
