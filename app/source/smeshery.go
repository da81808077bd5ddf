package source

import (
	"context"
	"encoding/binary"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// The header of Smeshery's snapshots, whose tables are in sql/smeshery.sql.
const (
	smesheryApplication = 0x534d5348 // "SMSH"
	smesheryVersion     = 1
)

func smesheryLayout() layout {
	return layout{
		format:         Smeshery,
		tables:         smesheryTables(),
		allATXs:        func(ctx context.Context, d *database) rawRows { return d.all(ctx, ATXs) },
		atxsWhere:      statement("smeshery_atxs_where"),
		isNewest:       statement("smeshery_is_newest"),
		postsOf:        statement("smeshery_posts_of"),
		omitsPosts:     true,
		atxsByIdentity: statement("smeshery_atxs_by_identity"),
		newestAccounts: statement("smeshery_newest_accounts"),
		lastApplied:    statement("smeshery_last_applied"),
	}
}

func smesheryTables() map[Kind]table {
	blob := stored("blob", "bytes")
	smesher := stored("node_id", "smesher")
	received := stored("received_ns", "received")
	return map[Kind]table{
		recovery: {names: []string{"checkpoint"}, columns: []column{col("layer")}},
		PoetProofs: {names: []string{"poet_proofs"}, key: "ref", body: "blob", derive: derivePoetProof,
			columns: []column{stored("ref", "id"), blob}},
		ATXs: {names: []string{"atxs"}, key: "id", body: "blob", storedBy: "publish_epoch", columns: []column{
			col("id"), stored("publish_epoch", "epoch"), smesher, received, stored("effective_num_units", "units"),
			col("weight"), stored("base_tick_height", "base_height"), stored("tick_count", "ticks"), col("sequence"),
			col("vrf_nonce"), col("coinbase"), stored("commitment_atx", "commitment"), col("validity"),
			stored("marriage_atx", "marriage"), col("version"), blob,
		}},
		Marriages: {names: []string{"spouses"}, columns: []column{
			smesher, col("atx"), stored("id", "family"), stored("marriage_idx", "position"),
			stored("marriage_target", "target"), stored("marriage_sig", "signature"),
		}},
		malfeasance: {names: []string{"malicious_spouses"}, columns: []column{smesher, maybe("NULL", col("proof"))}},
		Identities: {names: []string{"malfeasance_proofs"}, key: "node_id", body: "blob",
			columns: []column{smesher, received, blob}},
		ActiveSets: {names: []string{"active_sets"}, key: "id", body: "blob", storedBy: "epoch",
			columns: []column{col("id"), col("epoch"), blob}},
		Beacons: {names: []string{"beacons"}, storedBy: "epoch",
			columns: []column{col("epoch"), stored("beacon", "value")}},
		Ballots: {names: []string{"ballots"}, key: "id", body: "blob", storedBy: "layer", derive: deriveBallot,
			columns: []column{col("id"), col("layer"), blob}},
		Blocks: {names: []string{"blocks"}, key: "id", body: "blob", storedBy: "layer",
			columns: []column{col("id"), col("layer"), stored("validity", "verdict"), blob}},
		Certificates: {names: []string{"hare_outputs"}, storedBy: "layer",
			columns: []column{col("layer"), col("block"), col("valid"), stored("blob", "certificate")}},
		Layers: {names: []string{"layers"}, storedBy: "layer", columns: []column{
			col("layer"), stored("weak_coin", "coin"), col("processed"), stored("applied_block", "block"),
			stored("state_hash", "state_root"), stored("aggregated_hash", "mesh_hash"),
		}},
		Transactions: {names: []string{"transactions"}, key: "id", body: "raw", storedBy: "layer",
			derive: deriveTransaction, columns: []column{
				col("id"), col("layer"), col("block"), received, col("header"), col("result"), stored("raw", "bytes"),
			}},
		Accounts: {names: []string{"account_versions"}, storedBy: "layer_updated", columns: []column{
			col("address"), col("balance"), stored("next_nonce", "nonce"), stored("layer_updated", "layer"),
			col("template"), col("state"),
		}},
		Rewards: {names: []string{"rewards"}, storedBy: "layer", columns: []column{
			col("layer"), smesher, col("coinbase"), stored("total_reward", "total"), stored("layer_reward", "subsidy"),
		}},
	}
}

func derivePoetProof(f *fields) {
	var proof wire.PoetProofMessage
	f.decode("blob", &proof)
	f.values["service_id"] = proof.PoetServiceID
	f.values["round_id"] = []byte(proof.RoundID)
}

func deriveBallot(f *fields) {
	var ballot wire.Ballot
	f.decode("blob", &ballot)
	f.values["atx"] = ballot.AtxID[:]
	f.values["node_id"] = ballot.SmesherID[:]
}

func deriveTransaction(f *fields) {
	f.values["principal"] = nil
	f.values["nonce"] = nil
	if len(f.optionalBytes("header")) == 0 {
		return
	}
	var header wire.TxHeader
	f.decode("header", &header)
	f.values["principal"] = header.Principal[:]
	f.values["nonce"] = binary.BigEndian.AppendUint64(nil, header.Nonce)
}

// decode decodes the object in a column.
func (f *fields) decode(name string, into codec.Serializer) {
	if err := codec.Decode(f.bytes(anyLength, name), into); err != nil {
		f.fail(name, "cannot be decoded: %v", err)
	}
}
