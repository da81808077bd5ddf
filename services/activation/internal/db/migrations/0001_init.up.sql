CREATE TABLE poet_proofs (
	ref        bytea PRIMARY KEY CHECK (length(ref) = 32),
	leaves     bigint NOT NULL,
	statement  bytea NOT NULL CHECK (length(statement) = 32),
	service_id bytea NOT NULL,
	-- Text of the PoET's choice, which need not be text.
	round_id   bytea NOT NULL,
	blob       bytea NOT NULL
);
COMMENT ON TABLE poet_proofs IS 'Verified PoET proofs, as the bytes that arrived first.';
CREATE INDEX poet_proofs_by_round ON poet_proofs (service_id, round_id);

CREATE TABLE locks (name text PRIMARY KEY);
COMMENT ON TABLE locks IS 'Rows that transactions lock to exclude each other; unlike advisory locks, no other role can.';

-- docs/adr/0046-atx-tables-for-five-million-in-an-epoch.md has the reasons for these tables and indexes.
-- It is vacuumed often, because index-only scans visit the rows that were added since.
CREATE TABLE atxs (
	seq             bigint NOT NULL,
	weight          bigint NOT NULL,
	base_height     bigint NOT NULL,
	tick_count      bigint NOT NULL,
	sequence        bigint NOT NULL,
	vrf_nonce       bigint NOT NULL,
	-- Nanoseconds since 1970; 0 for an ATX of a checkpoint.
	received        bigint NOT NULL,
	effective_units bigint NOT NULL,
	-- As declared by the signer; NULL if the ATX's posts are in merged_posts.
	units           bigint,
	publish_epoch   integer NOT NULL,
	validity        smallint NOT NULL CHECK (validity IN (0, 1, 2)),
	version         smallint NOT NULL,
	id              bytea NOT NULL CHECK (length(id) = 32),
	node_id         bytea NOT NULL CHECK (length(node_id) = 32),
	coinbase        bytea NOT NULL CHECK (length(coinbase) = 24),
	-- NULL where there is none, where a checkpoint does not state it, or where units is NULL.
	previous        bytea CHECK (length(previous) = 32),
	commitment      bytea CHECK (length(commitment) = 32),
	marriage_atx    bytea CHECK (length(marriage_atx) = 32),
	-- It orders lists roughly. It is a column because Postgres reads the rows for an index on an expression.
	id_prefix       bytea GENERATED ALWAYS AS (substr(id, 1, 2)) STORED
) WITH (autovacuum_vacuum_insert_scale_factor = 0.002, autovacuum_vacuum_insert_threshold = 100000);
COMMENT ON TABLE atxs IS 'The derived columns of activations. Ids are unique because the writer checks them under the lock of the feeds.';
COMMENT ON COLUMN atxs.seq IS 'Place in the feed; commits become visible in this order.';
COMMENT ON COLUMN atxs.validity IS 'All labels looked at? 0 unknown, 1 and good, 2 and bad.';

-- Short keys for indexes. They are not unique, so queries also compare the whole values.
-- With fewer bytes, anybody could find a key that collides with a victim's, and store any number of ATXs under it.
CREATE FUNCTION node_key(node bytea) RETURNS bigint LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN ('x' || encode(substr(node, 1, 8), 'hex'))::bit(64)::bigint;
-- It is hashed because any identity can choose a coinbase.
CREATE FUNCTION coinbase_key(coinbase bytea) RETURNS bytea LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN substr(sha256(coinbase), 1, 7);
-- It has the order of the unsigned sum, which wraps. Postgres would not store equal keys only once if they were numeric.
CREATE FUNCTION height_key(base bigint, ticks bigint) RETURNS bigint LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN ((base::numeric + ticks + 18446744073709551616) % 18446744073709551616 - 9223372036854775808)::bigint;

-- Indexes that only grow at their end need no room in their pages.
CREATE UNIQUE INDEX atxs_feed ON atxs (seq) WITH (fillfactor = 100);
CREATE INDEX atxs_epoch_feed ON atxs (publish_epoch, seq) WITH (fillfactor = 100);
CREATE INDEX atxs_by_id ON atxs USING hash (id);
-- Postgres stores equal keys once, so that an ATX takes 7 bytes here. With whole ids it would take 67.
CREATE INDEX atxs_by_epoch ON atxs (publish_epoch, id_prefix);
CREATE INDEX atxs_by_height ON atxs (publish_epoch, height_key(base_height, tick_count) DESC);
-- A condition on publish_epoch + 0 cannot use the indexes above. Otherwise the planner would scan an epoch that its
-- statistics do not know yet.
CREATE INDEX atxs_by_node ON atxs (node_key(node_id), (publish_epoch + 0));
CREATE INDEX atxs_commitment ON atxs (node_key(node_id), (publish_epoch + 0)) WHERE commitment IS NOT NULL;
CREATE INDEX atxs_valid ON atxs ((publish_epoch + 0), height_key(base_height, tick_count) DESC) WHERE validity = 1 OR received = 0;
CREATE INDEX atxs_by_coinbase ON atxs (coinbase_key(coinbase), (publish_epoch + 0), id_prefix);
CREATE INDEX atxs_merged ON atxs (marriage_atx, (publish_epoch + 0)) WHERE marriage_atx IS NOT NULL;

CREATE FUNCTION atxs_of(node bytea) RETURNS SETOF atxs LANGUAGE sql STABLE PARALLEL SAFE
BEGIN ATOMIC
	SELECT seq + 0, weight, base_height, tick_count, sequence, vrf_nonce, received, effective_units, units,
		publish_epoch + 0, validity, version, id, node_id, coinbase, previous, commitment, marriage_atx, id_prefix
	FROM atxs
	WHERE node_key(node_id) = node_key(node) AND node_id = node;
END;
COMMENT ON FUNCTION atxs_of IS 'The ATXs that an identity signed. The planner inlines it. A condition on atxs.node_id would use no index.';

CREATE TABLE atx_blobs (
	seq  bigint PRIMARY KEY WITH (fillfactor = 100),
	blob bytea NOT NULL
);
ALTER TABLE atx_blobs ALTER COLUMN blob SET STORAGE EXTERNAL; -- hashes do not compress
COMMENT ON TABLE atx_blobs IS 'Activations as the bytes that arrived. Those of a checkpoint, and pruned ones, have no row.';

CREATE TABLE atx_epochs (
	publish_epoch integer PRIMARY KEY,
	atxs          bigint NOT NULL,
	last_seq      bigint NOT NULL,
	-- Up to this place, the bodies of the epoch's ATXs are deleted; 0 if none is.
	pruned_seq    bigint NOT NULL DEFAULT 0,
	-- The sums of weight and effective_units.
	weight        numeric NOT NULL DEFAULT 0,
	units         numeric NOT NULL DEFAULT 0
);
COMMENT ON TABLE atx_epochs IS 'How many ATXs each publish epoch has, their weight, and its last place in the feed. Maintained by a trigger on atxs.';

CREATE FUNCTION count_atxs() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
	INSERT INTO atx_epochs AS e
	SELECT publish_epoch, count(*), max(seq), 0, sum(weight), sum(effective_units)
	FROM added GROUP BY publish_epoch ORDER BY publish_epoch
	ON CONFLICT (publish_epoch) DO UPDATE
	SET atxs = e.atxs + excluded.atxs, last_seq = greatest(e.last_seq, excluded.last_seq),
		weight = e.weight + excluded.weight, units = e.units + excluded.units;
	RETURN NULL;
END
$$;
CREATE TRIGGER count_atxs AFTER INSERT ON atxs REFERENCING NEW TABLE AS added
	FOR EACH STATEMENT EXECUTE FUNCTION count_atxs();

CREATE TABLE merged_posts (
	-- Of the ATX in its feed.
	seq           bigint NOT NULL,
	prev_index    bigint NOT NULL,
	units         bigint NOT NULL,
	publish_epoch integer NOT NULL,
	-- In the ATX.
	place         smallint NOT NULL,
	atx           bytea NOT NULL CHECK (length(atx) = 32),
	node_id       bytea NOT NULL CHECK (length(node_id) = 32),
	-- NULL where there is none, or where a checkpoint does not state it.
	previous      bytea CHECK (length(previous) = 32)
);
COMMENT ON TABLE merged_posts IS 'The posts of ATXs that have others than the one of their signer; units are as declared.';
CREATE INDEX merged_posts_by_atx ON merged_posts (atx);
CREATE INDEX merged_posts_by_node ON merged_posts (node_key(node_id), publish_epoch);

CREATE VIEW posts AS
SELECT seq, 0::bigint AS prev_index, units, publish_epoch, 0::smallint AS place, id AS atx, node_id, previous
FROM atxs WHERE units IS NOT NULL
UNION ALL
SELECT * FROM merged_posts;
COMMENT ON VIEW posts IS 'What each identity in an ATX brought along. It is searched by atx; posts_of searches by identity.';

-- Each part is limited by itself, so that no older epoch is read.
CREATE FUNCTION last_posts_of(node bytea, before bigint) RETURNS SETOF merged_posts LANGUAGE sql STABLE PARALLEL SAFE
BEGIN ATOMIC
	(SELECT seq, 0::bigint, units, publish_epoch, 0::smallint, id, node_id, previous
	FROM atxs_of(node) WHERE units IS NOT NULL AND publish_epoch < before
	ORDER BY publish_epoch DESC FETCH FIRST ROW WITH TIES)
	UNION ALL
	(SELECT * FROM merged_posts WHERE node_key(node_id) = node_key(node) AND node_id = node AND publish_epoch < before
	ORDER BY publish_epoch DESC FETCH FIRST ROW WITH TIES);
END;
COMMENT ON FUNCTION last_posts_of IS 'Some posts of an identity before an epoch, with all of its newest epoch among them.';

CREATE FUNCTION posts_of(node bytea) RETURNS SETOF merged_posts LANGUAGE sql STABLE PARALLEL SAFE
BEGIN ATOMIC
	SELECT seq, 0::bigint, units, publish_epoch, 0::smallint, id, node_id, previous
	FROM atxs_of(node) WHERE units IS NOT NULL
	UNION ALL
	SELECT * FROM merged_posts WHERE node_key(node_id) = node_key(node) AND node_id = node;
END;

CREATE TABLE marriages (
	seq         bigint GENERATED ALWAYS AS IDENTITY,
	node_id     bytea PRIMARY KEY CHECK (length(node_id) = 32),
	marriage_id bigint NOT NULL CHECK (marriage_id > 0),
	atx         bytea NOT NULL CHECK (length(atx) = 32),
	place       smallint NOT NULL,
	target      bytea NOT NULL CHECK (length(target) = 32),
	signature   bytea NOT NULL CHECK (length(signature) = 64)
);
COMMENT ON TABLE marriages IS 'Married identities; seq is the order of insertion, which marriage indices count in.';
CREATE INDEX marriages_sets ON marriages (marriage_id, seq);

CREATE TABLE malicious (
	seq      bigint NOT NULL,
	node_id  bytea PRIMARY KEY CHECK (length(node_id) = 32),
	received bigint NOT NULL,
	proof    bytea NOT NULL
);
COMMENT ON TABLE malicious IS 'Identities with the first proof of the first generation against them.';
CREATE UNIQUE INDEX malicious_feed ON malicious (seq);
-- The list for peers is counted and read from this index alone, without the proofs.
CREATE INDEX malicious_proven ON malicious (seq) INCLUDE (node_id) WHERE octet_length(proof) > 0;

CREATE TABLE malfeasance_v2 (
	node_id     bytea PRIMARY KEY CHECK (length(node_id) = 32),
	-- NULL: two ATXs collide, which nothing but the cache of active ATXs minds.
	marriage_id bigint,
	atx         bytea NOT NULL,
	received    bigint NOT NULL
);
COMMENT ON TABLE malfeasance_v2 IS 'What was found of the second generation, of which nothing is told to others.';

CREATE TABLE audit (
	id      bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	at      timestamptz NOT NULL DEFAULT clock_timestamp(),
	node_id bytea,
	event   text NOT NULL CHECK (event <> ''),
	kind    smallint,
	major   bigint,
	minor   bigint,
	hash    bytea,
	term    bigint,
	detail  text NOT NULL DEFAULT ''
);
COMMENT ON TABLE audit IS 'Every signature and refusal, every change of a lease; kept.';
