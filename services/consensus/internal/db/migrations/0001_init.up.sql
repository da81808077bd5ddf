CREATE TABLE ballots (
	layer bigint NOT NULL,
	id    bytea PRIMARY KEY CHECK (length(id) = 20),
	atx   bytea NOT NULL CHECK (length(atx) = 32),
	-- The ballot has epoch data, instead of a reference to a ballot that has.
	first boolean NOT NULL,
	blob  bytea NOT NULL
);
COMMENT ON TABLE ballots IS 'Valid ballots, as the bytes that arrived.';
CREATE INDEX ballots_by_layer ON ballots (layer);
-- Seven bytes and their length fill one word of the index, which is half as large as with whole ids.
CREATE INDEX ballots_by_atx ON ballots (substr(atx, 1, 7), layer);

CREATE TABLE digests (
	layer  bigint NOT NULL,
	seq    bigserial,
	digest bytea NOT NULL,
	PRIMARY KEY (layer, seq)
);
ALTER TABLE digests ALTER COLUMN digest SET STORAGE EXTERNAL; -- ids do not compress
COMMENT ON TABLE digests IS 'What the tortoise needs of ballots at a start; written in the transaction of the ballots.';

CREATE TABLE equivocations (
	node_id bytea PRIMARY KEY CHECK (length(node_id) = 32),
	proof   bytea NOT NULL
);
COMMENT ON TABLE equivocations IS 'Proofs that were found in ballots; a start submits those that activation lacks.';

CREATE TABLE activesets (
	id    bytea PRIMARY KEY CHECK (length(id) = 32),
	epoch bigint NOT NULL,
	size  integer NOT NULL,
	-- The peer that sent a set which no stored ballot names yet. Only the newest such sets are retained.
	peer  text,
	seq   bigint GENERATED ALWAYS AS IDENTITY,
	-- The last epoch of a stored ballot that names the set. It may be later than that of the set's ATXs.
	named bigint NOT NULL DEFAULT 0
);
COMMENT ON TABLE activesets IS 'Active sets by hash, with the number of their ids.';
CREATE INDEX activesets_unused ON activesets (seq) WHERE peer IS NOT NULL;

CREATE TABLE pieces (
	hash bytea PRIMARY KEY CHECK (length(hash) = 32),
	ids  bytea NOT NULL
);
ALTER TABLE pieces ALTER COLUMN ids SET STORAGE EXTERNAL; -- a part of a compressed value is slow to read
COMMENT ON TABLE pieces IS 'Consecutive ids of active sets. Similar sets have most pieces in common.';

CREATE TABLE activeset_pieces (
	activeset bytea NOT NULL REFERENCES activesets ON DELETE CASCADE,
	-- The number of ids of the set before the piece.
	start     integer NOT NULL,
	piece     bytea NOT NULL REFERENCES pieces,
	PRIMARY KEY (activeset, start)
);
COMMENT ON TABLE activeset_pieces IS 'The pieces of each active set.';
CREATE INDEX activeset_pieces_by_piece ON activeset_pieces (piece);

CREATE TABLE set_weights (
	seq    bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	id     bytea NOT NULL CHECK (length(id) = 32),
	weight bigint NOT NULL
);
COMMENT ON TABLE set_weights IS 'The weights of the last sets that ballots have named. They outlast the sets.';

CREATE TABLE certificates (
	layer bigint NOT NULL,
	block bytea NOT NULL CHECK (length(block) = 20),
	-- NULL for an output of hare that nobody certified here.
	blob  bytea,
	valid boolean NOT NULL,
	PRIMARY KEY (layer, block)
);
COMMENT ON TABLE certificates IS 'Outputs of hare, and certificates for them.';
CREATE INDEX certificates_to_prune ON certificates (layer) WHERE blob IS NOT NULL;

CREATE TABLE beacons (
	epoch  bigint PRIMARY KEY,
	beacon bytea NOT NULL CHECK (length(beacon) = 4)
);

CREATE TABLE layers (
	layer           bigint PRIMARY KEY,
	weak_coin       boolean,
	processed       boolean NOT NULL DEFAULT false,
	aggregated_hash bytea CHECK (length(aggregated_hash) = 32)
);
COMMENT ON COLUMN layers.aggregated_hash IS 'The opinion with which the state followed the layer; NULL where it has not.';

CREATE TABLE block_validity (
	block bytea PRIMARY KEY CHECK (length(block) = 20),
	layer bigint NOT NULL,
	valid boolean NOT NULL
);
CREATE INDEX block_validity_by_layer ON block_validity (layer);

CREATE TABLE trusted_history (
	one_row    boolean PRIMARY KEY DEFAULT true CHECK (one_row),
	last_layer bigint NOT NULL,
	blob       bytea NOT NULL
);
COMMENT ON TABLE trusted_history IS 'The valid blocks up to the trusted layer with which the node has joined.';

CREATE TABLE network (
	one_row    boolean PRIMARY KEY DEFAULT true CHECK (one_row),
	genesis_id bytea NOT NULL CHECK (length(genesis_id) = 20),
	-- The first layer whose ballots are not pruned; 0 if none are.
	retained   bigint NOT NULL DEFAULT 0,
	restored   bigint NOT NULL DEFAULT 0
);
COMMENT ON TABLE network IS 'The network that the rows belong to.';
COMMENT ON COLUMN network.restored IS 'The layer that a checkpoint was restored at; 0 where the rows are the whole history.';

CREATE TABLE prepared_sets (
	epoch  bigint PRIMARY KEY,
	hash   bytea NOT NULL CHECK (length(hash) = 32),
	weight bigint NOT NULL
);
COMMENT ON TABLE prepared_sets IS 'The active set that the first ballots of this node''s identities name in an epoch.';

CREATE TABLE schedules (
	epoch   bigint NOT NULL,
	node_id bytea NOT NULL CHECK (length(node_id) = 32),
	atx     bytea NOT NULL CHECK (length(atx) = 32),
	beacon  bytea NOT NULL CHECK (length(beacon) = 4),
	-- One VRF proof of 80 bytes for each slot, in their order.
	proofs  bytea NOT NULL CHECK (length(proofs) % 80 = 0),
	PRIMARY KEY (epoch, node_id)
);
COMMENT ON TABLE schedules IS 'Proofs of eligibility of this node''s identities, so that a start need not make them again.';

CREATE TABLE built (
	node_id bytea PRIMARY KEY CHECK (length(node_id) = 32),
	layer   bigint NOT NULL
);
COMMENT ON TABLE built IS 'The last layer for which an identity''s ballot was sent for signing; it only grows.';

CREATE TABLE attempts (
	layer   bigint PRIMARY KEY,
	outcome text NOT NULL
);
COMMENT ON TABLE attempts IS 'How proposing ended in each layer in which consensus ran; only for display.';

CREATE TABLE executing (layer bigint PRIMARY KEY);
COMMENT ON TABLE executing IS 'Layers of which the state executes hare''s output before there is a block: until the output is stored, a crash leaves a block that nobody named.';

-- Unlogged, because the layers are over when Postgres has recovered from a crash.
CREATE UNLOGGED TABLE proposals (
	id    bytea PRIMARY KEY CHECK (length(id) = 20),
	layer bigint NOT NULL,
	blob  bytea NOT NULL
);
ALTER TABLE proposals ALTER COLUMN blob SET STORAGE EXTERNAL; -- ids do not compress
COMMENT ON TABLE proposals IS 'Proposals of the last layers, as the bytes that arrived, for peers that request them and for the next leader.';

CREATE TABLE bootstrap (
	name      text PRIMARY KEY,
	epoch     bigint NOT NULL,
	beacon    bytea NOT NULL CHECK (length(beacon) = 4),
	activeset bytea CHECK (length(activeset) = 32)
);
COMMENT ON TABLE bootstrap IS 'Documents of the bootstrap server: beacons (0 is none) and hashes of active sets of recent epochs.';
