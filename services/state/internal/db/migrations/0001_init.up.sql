CREATE TABLE genesis (
	single          boolean PRIMARY KEY DEFAULT true CHECK (single),
	genesis_id      bytea   NOT NULL CHECK (octet_length(genesis_id) = 20),
	accounts_sum    bytea   NOT NULL CHECK (octet_length(accounts_sum) = 32),
	effective_layer bigint  NOT NULL,
	restored        bigint  NOT NULL DEFAULT 0,
	post_rules      text    NOT NULL DEFAULT '',
	rules           text    NOT NULL DEFAULT ''
);
COMMENT ON TABLE genesis IS 'What the rows of this schema started from; one row.';
COMMENT ON COLUMN genesis.restored IS 'The layer that a checkpoint was restored at; 0 where the state has its whole history.';
COMMENT ON COLUMN genesis.post_rules IS 'The PoST parameters of the network.';
COMMENT ON COLUMN genesis.rules IS 'The pinned and scheduled settings of the last start; empty if they are not known.';

CREATE TABLE locks (name text PRIMARY KEY);
COMMENT ON TABLE locks IS 'Rows that transactions lock to exclude each other; unlike advisory locks, no other role can.';

CREATE TABLE layers (
	layer         bigint PRIMARY KEY,
	seq           bigint GENERATED ALWAYS AS IDENTITY UNIQUE,
	applied_block bytea  NOT NULL CHECK (octet_length(applied_block) = 20),
	state_root    bytea  CHECK (octet_length(state_root) = 32),
	executed      bigint NOT NULL DEFAULT 0,
	ineffective   bigint NOT NULL DEFAULT 0
);
COMMENT ON TABLE layers IS 'The layers that the accounts hold, without gaps after the effective genesis. The highest is how far the state is.';
COMMENT ON COLUMN layers.seq IS 'Tells this application of a layer from an earlier one that was reverted.';
COMMENT ON COLUMN layers.state_root IS 'Null for the layer that the state started from.';
-- After a long pause, any number of empty layers follow the last block.
CREATE INDEX layers_with_block ON layers (layer) WHERE applied_block <> decode(repeat('00', 20), 'hex');

CREATE TABLE blocks (
	id     bytea  PRIMARY KEY CHECK (octet_length(id) = 20),
	seq    bigint NOT NULL UNIQUE,
	layer  bigint NOT NULL,
	height bigint NOT NULL,
	blob   bytea  NOT NULL
);
COMMENT ON TABLE blocks IS 'Blocks as they arrived. They become visible in the order of seq.';
CREATE INDEX blocks_layer ON blocks (layer);

CREATE TABLE transactions (
	id        bytea   PRIMARY KEY CHECK (octet_length(id) = 32),
	raw       bytea   NOT NULL,
	received  bigint  NOT NULL,
	submitted boolean NOT NULL DEFAULT false,
	header    bytea,
	principal bytea   CHECK (octet_length(principal) = 24),
	nonce     bigint,
	CHECK (num_nulls(header, principal, nonce) IN (0, 3))
);
COMMENT ON TABLE transactions IS 'Raw transactions; those with a header were verified. What was executed has a row in results.';
COMMENT ON COLUMN transactions.received IS 'Nanoseconds since 1970.';
COMMENT ON COLUMN transactions.submitted IS 'It came from a client of this node and is published by it.';
-- Flipping the sign bit makes bigint sort like the unsigned nonce it stands for.
CREATE INDEX transactions_principal ON transactions (principal, (nonce # '-9223372036854775808'::bigint))
	WHERE header IS NOT NULL;

CREATE TABLE block_transactions (
	id    bytea  NOT NULL,
	layer bigint NOT NULL,
	block bytea  NOT NULL,
	PRIMARY KEY (id, layer, block)
);
COMMENT ON TABLE block_transactions IS 'Which stored blocks include a transaction.';

CREATE TABLE accounts (
	address    bytea   NOT NULL CHECK (octet_length(address) = 24),
	layer      integer NOT NULL,
	balance    bigint  NOT NULL,
	next_nonce bigint  NOT NULL,
	template   bytea   CHECK (octet_length(template) = 24),
	state      bytea   NOT NULL,
	PRIMARY KEY (address, layer)
);
COMMENT ON TABLE accounts IS 'A row for each version: the account as it was after the layer.';
CREATE INDEX accounts_layer ON accounts (layer);

-- Each identity has a row in each epoch, so every byte counts (ADR 0050). The order of the columns needs no padding.
-- Postgres stores a repeated key once, so the indexes end with the layer, and queries sort within it.
CREATE TABLE rewards (
	total_reward bigint  NOT NULL,
	layer_reward bigint  NOT NULL,
	layer        integer NOT NULL,
	node_id      bytea   NOT NULL CHECK (octet_length(node_id) = 32),
	coinbase     bytea   NOT NULL CHECK (octet_length(coinbase) = 24)
);
COMMENT ON TABLE rewards IS 'At most one row for an identity and layer.';
CREATE INDEX rewards_layer ON rewards (layer);
CREATE INDEX rewards_coinbase ON rewards (coinbase, layer);
-- Three bytes of a key tell 16 million identities apart. Queries compare this expression, and then the whole id.
-- Anybody can find a key that collides, but only space earns it rows, and only the API reads them by identity.
CREATE INDEX rewards_node ON rewards (substr(node_id, 1, 3), layer);

CREATE TABLE results (
	id        bytea   PRIMARY KEY,
	layer     bigint  NOT NULL,
	block     bytea   NOT NULL,
	header    bytea   NOT NULL,
	result    bytea   NOT NULL,
	addresses bytea[] NOT NULL
);
COMMENT ON TABLE results IS 'Executed transactions: header and result in SCALE, and the accounts they touched.';
CREATE INDEX results_layer ON results (layer, id);

CREATE TABLE waiting (
	id        bytea   PRIMARY KEY,
	principal bytea   NOT NULL,
	in_block  boolean NOT NULL DEFAULT false
);
COMMENT ON TABLE waiting IS 'All transactions without a result, and those of layers that are not listed yet.';
COMMENT ON COLUMN waiting.in_block IS 'A sweep has found it in a stored block. Blocks outlast a revert.';
-- A transaction that is in a block, but has no effect, stays for good. These indexes let statements pass over it.
CREATE INDEX waiting_principal ON waiting (principal);
CREATE INDEX waiting_loose ON waiting (id) WHERE NOT in_block;

-- A transaction may get its header later. Its bytes already name the principal, after one byte for the version.
CREATE FUNCTION claimed_principal(verified bytea, raw bytea) RETURNS bytea LANGUAGE sql IMMUTABLE
RETURN coalesce(verified, substr(raw, 2, 24));

CREATE FUNCTION waiting_stored() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
	INSERT INTO waiting
	SELECT id, claimed_principal(principal, raw) FROM changed c WHERE NOT EXISTS (SELECT FROM results r WHERE r.id = c.id)
	ON CONFLICT DO NOTHING;
	RETURN NULL;
END
$$;
CREATE TRIGGER waiting_stored AFTER INSERT ON transactions
	REFERENCING NEW TABLE AS changed FOR EACH STATEMENT EXECUTE FUNCTION waiting_stored();
