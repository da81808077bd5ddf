-- The tables and columns that a state.sql of version 25 has. Their names and their order are the format;
-- the statements and the indexes are ours.

-- name: tables
PRAGMA user_version = 25;

-- Activation.
CREATE TABLE poets (ref BLOB PRIMARY KEY, poet BLOB, service_id BLOB, round_id TEXT);
CREATE TABLE atxs (
	id BLOB, epoch INTEGER NOT NULL, effective_num_units INTEGER NOT NULL, commitment_atx BLOB, nonce INTEGER,
	base_tick_height INTEGER, tick_count INTEGER, sequence INTEGER, pubkey BLOB, coinbase BLOB, received INTEGER NOT NULL,
	validity INTEGER DEFAULT 0, marriage_atx BLOB, weight INTEGER
);
CREATE TABLE atx_blobs (id BLOB, atx BLOB, version INTEGER);
CREATE TABLE posts (
	atxid BLOB NOT NULL, pubkey BLOB NOT NULL, prev_atxid BLOB, prev_atx_index INTEGER, units INTEGER NOT NULL,
	publish_epoch INTEGER
);
CREATE TABLE marriages (
	pubkey BLOB PRIMARY KEY, id INTEGER NOT NULL, marriage_atx BLOB NOT NULL, marriage_idx INTEGER NOT NULL,
	marriage_target BLOB NOT NULL, marriage_sig BLOB NOT NULL
);
CREATE TABLE identities (pubkey BLOB PRIMARY KEY, proof BLOB NOT NULL, received INTEGER NOT NULL);
CREATE TABLE malfeasance (pubkey BLOB PRIMARY KEY, marriage_id INTEGER, received INTEGER NOT NULL, domain INTEGER, proof BLOB);

-- Consensus.
CREATE TABLE beacons (epoch INTEGER PRIMARY KEY, beacon BLOB);
CREATE TABLE activesets (id BLOB PRIMARY KEY, active_set BLOB, epoch INTEGER NOT NULL DEFAULT 0);
CREATE TABLE ballots (id BLOB PRIMARY KEY, atx BLOB NOT NULL, layer INTEGER NOT NULL, pubkey BLOB, ballot BLOB);
CREATE TABLE blocks (id BLOB PRIMARY KEY, layer INTEGER NOT NULL, validity INTEGER, block BLOB);
CREATE TABLE certificates (
	layer INTEGER NOT NULL, block BLOB NOT NULL, cert BLOB, valid INTEGER NOT NULL, PRIMARY KEY (layer, block)
);
CREATE TABLE layers (
	id INTEGER PRIMARY KEY, weak_coin INTEGER, processed INTEGER, applied_block BLOB, state_hash BLOB, aggregated_hash BLOB
);
CREATE TABLE recovery (id INTEGER PRIMARY KEY, restore INTEGER NOT NULL);

-- State.
CREATE TABLE accounts (
	address BLOB, balance INTEGER, next_nonce INTEGER, layer_updated INTEGER, template BLOB, state BLOB,
	PRIMARY KEY (address, layer_updated)
);
CREATE TABLE rewards (
	pubkey BLOB, coinbase BLOB NOT NULL, layer INTEGER NOT NULL, total_reward INTEGER, layer_reward INTEGER,
	PRIMARY KEY (pubkey, layer)
);
CREATE TABLE transactions (
	id BLOB PRIMARY KEY, tx BLOB, header BLOB, result BLOB, layer INTEGER, block BLOB, principal BLOB, nonce BLOB,
	timestamp INTEGER NOT NULL
);
CREATE TABLE transactions_results_addresses (address BLOB, tid BLOB, PRIMARY KEY (tid, address));
CREATE TABLE block_transactions (tid BLOB, bid BLOB, layer INTEGER NOT NULL, PRIMARY KEY (tid, bid));
CREATE TABLE proposal_transactions (tid BLOB, pid BLOB, layer INTEGER NOT NULL, PRIMARY KEY (tid, pid));

-- name: indexes
-- The remaining keys, and the orders in which a snapshot is read.
CREATE UNIQUE INDEX key_of_atxs ON atxs (id);
CREATE UNIQUE INDEX key_of_bodies ON atx_blobs (id);
CREATE UNIQUE INDEX key_of_posts ON posts (atxid, pubkey);
CREATE INDEX order_of_atxs ON atxs (epoch, id);
CREATE INDEX order_of_sets ON activesets (epoch);
CREATE INDEX order_of_ballots ON ballots (layer);
CREATE INDEX order_of_blocks ON blocks (layer, id);
CREATE INDEX order_of_accounts ON accounts (layer_updated);
CREATE INDEX order_of_rewards ON rewards (layer);
CREATE INDEX order_of_transactions ON transactions (layer);
