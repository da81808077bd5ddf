package historyfile

import (
	"context"
	"encoding/binary"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/rowfile"
	"github.com/smeshery/smeshery/pkg/wire"
)

// smesheryVersion is the version of Smeshery's snapshots, whose tables are in sql/smeshery.sql.
const smesheryVersion = 1

func smesheryLayout() rowfile.Layout {
	return rowfile.Layout{
		Format: history.Smeshery,
		Tables: smesheryTables(),
		AllATXs: func(ctx context.Context,
			d *rowfile.Database) rowfile.RawRows {
			return d.All(ctx, history.ATXs)
		},
		ATXsWhere:      statement("smeshery_atxs_where"),
		IsNewest:       statement("smeshery_is_newest"),
		PostsOf:        statement("smeshery_posts_of"),
		OmitsPosts:     true,
		ATXsByIdentity: statement("smeshery_atxs_by_identity"),
		NewestAccounts: statement("smeshery_newest_accounts"),
		LastApplied:    statement("smeshery_last_applied"),
	}
}

func smesheryTables() map[history.Kind]rowfile.Table {
	col := rowfile.Col
	stored := rowfile.Stored
	blob := stored("blob", "bytes")
	smesher := stored("node_id", "smesher")
	received := stored("received_ns", "received")
	return map[history.Kind]rowfile.Table{
		rowfile.Recovery: {Names: []string{"checkpoint"}, Columns: []rowfile.Column{col("layer")}},
		history.PoetProofs: {Names: []string{"poet_proofs"}, Key: "ref", Body: "blob", Derive: derivePoetProof,
			Columns: []rowfile.Column{stored("ref", "id"), blob}},
		history.ATXs: {Names: []string{"atxs"}, Key: "id", Body: "blob", StoredBy: "publish_epoch",
			Columns: []rowfile.Column{
				col("id"), stored("publish_epoch", "epoch"), smesher, received, stored("effective_num_units", "units"),
				col("weight"), stored("base_tick_height", "base_height"), stored("tick_count", "ticks"),
				col("sequence"),
				col("vrf_nonce"), col("coinbase"), stored("commitment_atx", "commitment"), col("validity"),
				stored("marriage_atx", "marriage"), col("version"), blob,
			}},
		history.Marriages: {Names: []string{"spouses"}, Columns: []rowfile.Column{
			smesher, col("atx"), stored("id", "family"), stored("marriage_idx", "position"),
			stored("marriage_target", "target"), stored("marriage_sig", "signature"),
		}},
		rowfile.Malfeasance: {Names: []string{"malicious_spouses"},
			Columns: []rowfile.Column{smesher, rowfile.Maybe("NULL", col("proof"))}},
		history.Identities: {Names: []string{"malfeasance_proofs"}, Key: "node_id", Body: "blob",
			Columns: []rowfile.Column{smesher, received, blob}},
		history.ActiveSets: {Names: []string{"active_sets"}, Key: "id", Body: "blob", StoredBy: "epoch",
			Columns: []rowfile.Column{col("id"), col("epoch"), blob}},
		history.Beacons: {Names: []string{"beacons"}, StoredBy: "epoch",
			Columns: []rowfile.Column{col("epoch"), stored("beacon", "value")}},
		history.Ballots: {Names: []string{"ballots"}, Key: "id", Body: "blob", StoredBy: "layer", Derive: deriveBallot,
			Columns: []rowfile.Column{col("id"), col("layer"), blob}},
		history.Blocks: {Names: []string{"blocks"}, Key: "id", Body: "blob", StoredBy: "layer",
			Columns: []rowfile.Column{col("id"), col("layer"), stored("validity", "verdict"), blob}},
		history.Certificates: {Names: []string{"hare_outputs"}, StoredBy: "layer",
			Columns: []rowfile.Column{col("layer"), col("block"), col("valid"), stored("blob", "certificate")}},
		history.Layers: {Names: []string{"layers"}, StoredBy: "layer", Columns: []rowfile.Column{
			col("layer"), stored("weak_coin", "coin"), col("processed"), stored("applied_block", "block"),
			stored("state_hash", "state_root"), stored("aggregated_hash", "mesh_hash"),
		}},
		history.Transactions: {Names: []string{"transactions"}, Key: "id", Body: "raw", StoredBy: "layer",
			Derive: deriveTransaction, Columns: []rowfile.Column{
				col("id"), col("layer"), col("block"), received, col("header"), col("result"), stored("raw", "bytes"),
			}},
		history.Accounts: {Names: []string{"account_versions"}, StoredBy: "layer_updated", Columns: []rowfile.Column{
			col("address"), col("balance"), stored("next_nonce", "nonce"), stored("layer_updated", "layer"),
			col("template"), col("state"),
		}},
		history.Rewards: {Names: []string{"rewards"}, StoredBy: "layer", Columns: []rowfile.Column{
			col("layer"), smesher, col("coinbase"), stored("total_reward", "total"), stored("layer_reward", "subsidy"),
		}},
	}
}

func derivePoetProof(f *rowfile.Fields) {
	var proof wire.PoetProofMessage
	f.Decode("blob", &proof)
	f.Values["service_id"] = proof.PoetServiceID
	f.Values["round_id"] = []byte(proof.RoundID)
}

func deriveBallot(f *rowfile.Fields) {
	var ballot wire.Ballot
	f.Decode("blob", &ballot)
	f.Values["atx"] = ballot.AtxID[:]
	f.Values["node_id"] = ballot.SmesherID[:]
}

func deriveTransaction(f *rowfile.Fields) {
	f.Values["principal"] = nil
	f.Values["nonce"] = nil
	if len(f.OptionalBytes("header")) == 0 {
		return
	}
	var header wire.TxHeader
	f.Decode("header", &header)
	f.Values["principal"] = header.Principal[:]
	f.Values["nonce"] = binary.BigEndian.AppendUint64(nil, header.Nonce)
}
