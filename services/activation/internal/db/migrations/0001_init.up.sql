CREATE TABLE locks (name text PRIMARY KEY);
COMMENT ON TABLE locks IS 'Rows that transactions lock to exclude each other; unlike advisory locks, no other role can.';

-- What the network has published: PoET proofs, ATXs, marriages and proofs of malfeasance.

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

CREATE TABLE unclaimed_poets (
	ref   bytea   PRIMARY KEY,
	seq   bigint  GENERATED ALWAYS AS IDENTITY,
	bytes integer NOT NULL
);
COMMENT ON TABLE unclaimed_poets IS 'The PoET proofs from peers that no stored ATX names yet. Only the newest are kept.';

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
	units         numeric NOT NULL DEFAULT 0,
	-- The greatest height_key, also of malicious identities.
	highest       bigint NOT NULL DEFAULT height_key(0, 0),
	-- It is a column, because an index that names last_seq would get an entry for each batch of ATXs.
	has_bodies    boolean NOT NULL GENERATED ALWAYS AS (pruned_seq < last_seq) STORED
);
COMMENT ON TABLE atx_epochs IS 'How many ATXs each publish epoch has, their weight, and its last place in the feed. Maintained by a trigger on atxs.';
CREATE INDEX atx_epochs_by_height ON atx_epochs (highest);
CREATE INDEX atx_epochs_pruned ON atx_epochs (publish_epoch) WHERE pruned_seq > 0;
CREATE INDEX atx_epochs_with_bodies ON atx_epochs (publish_epoch) WHERE has_bodies;

CREATE TABLE atx_total (
	one  boolean PRIMARY KEY DEFAULT true CHECK (one),
	atxs bigint NOT NULL
);
COMMENT ON TABLE atx_total IS 'The number of all ATXs. Maintained by a trigger on atxs.';

CREATE TABLE atx_coinbases (
	publish_epoch integer NOT NULL,
	atxs          integer NOT NULL,
	coinbase      bytea NOT NULL,
	PRIMARY KEY (coinbase, publish_epoch)
);
COMMENT ON TABLE atx_coinbases IS 'How many ATXs a coinbase has in each publish epoch. Maintained by a trigger on atxs.';

CREATE FUNCTION count_atxs() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
	INSERT INTO atx_total AS total (atxs)
	SELECT count(*) FROM added HAVING count(*) > 0
	ON CONFLICT (one) DO UPDATE SET atxs = total.atxs + excluded.atxs;

	INSERT INTO atx_coinbases AS c
	SELECT publish_epoch, count(*), coinbase FROM added GROUP BY coinbase, publish_epoch
	ON CONFLICT (coinbase, publish_epoch) DO UPDATE SET atxs = c.atxs + excluded.atxs;

	INSERT INTO atx_epochs AS e
	SELECT publish_epoch, count(*), max(seq), 0, sum(weight), sum(effective_units),
		max(height_key(base_height, tick_count))
	FROM added GROUP BY publish_epoch ORDER BY publish_epoch
	ON CONFLICT (publish_epoch) DO UPDATE
	SET atxs = e.atxs + excluded.atxs, last_seq = greatest(e.last_seq, excluded.last_seq),
		weight = e.weight + excluded.weight, units = e.units + excluded.units,
		highest = greatest(e.highest, excluded.highest);
	RETURN NULL;
END
$$;
CREATE TRIGGER count_atxs AFTER INSERT ON atxs REFERENCING NEW TABLE AS added
	FOR EACH STATEMENT EXECUTE FUNCTION count_atxs();

CREATE TABLE atx_chunks (
	publish_epoch integer NOT NULL,
	-- The chunk has all ATXs of its epoch after after_seq, up to and with last_seq.
	after_seq     bigint NOT NULL,
	last_seq      bigint NOT NULL,
	-- 120 bytes for each ATX.
	packed        bytea NOT NULL CHECK (length(packed) % 120 = 0),
	PRIMARY KEY (publish_epoch, after_seq)
);
ALTER TABLE atx_chunks ALTER COLUMN packed SET STORAGE EXTERNAL; -- hashes do not compress
COMMENT ON TABLE atx_chunks IS 'A cache of the columns of recent ATXs that consensus loads. Any of its rows may be missing.';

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
	id      bigint GENERATED ALWAYS AS IDENTITY,
	at      timestamptz NOT NULL DEFAULT clock.clock_timestamp(),
	node_id bytea,
	event   text NOT NULL CHECK (event <> ''),
	kind    smallint,
	major   bigint,
	minor   bigint,
	hash    bytea,
	term    bigint,
	detail  text NOT NULL DEFAULT '',
	-- With an index on id alone, the planner could search all rows for the last ones of an event.
	PRIMARY KEY (event, id)
);
COMMENT ON TABLE audit IS 'Refusals, the signatures that lead to ATXs, changes of signing states and leases, and actions. Rows are never deleted.';
CREATE INDEX audit_results ON audit (major) WHERE event = 'action_result';

-- The progress of local identities. Each table up to certificates is a step from which a restart, or another
-- process, resumes. Writers hold the lease of the identity.

CREATE TABLE initializations (
	node_id    bytea PRIMARY KEY CHECK (length(node_id) = 32),
	commitment bytea NOT NULL CHECK (length(commitment) = 32),
	units      bigint NOT NULL,
	complete   boolean NOT NULL DEFAULT false
);
COMMENT ON TABLE initializations IS 'What the data of identities was begun with; it stays so for the life of the data.';

CREATE TABLE initial_posts (
	node_id    bytea PRIMARY KEY CHECK (length(node_id) = 32),
	nonce      bigint NOT NULL,
	indices    bytea NOT NULL,
	pow        bigint NOT NULL,
	challenge  bytea NOT NULL CHECK (length(challenge) = 32),
	units      bigint NOT NULL,
	commitment bytea NOT NULL CHECK (length(commitment) = 32),
	vrf_nonce  bigint NOT NULL
);
COMMENT ON TABLE initial_posts IS 'A verified proof of space of each identity: its first, or one that certifiers are shown.';

CREATE TABLE challenges (
	node_id       bytea PRIMARY KEY CHECK (length(node_id) = 32),
	publish_epoch bigint NOT NULL,
	sequence      bigint NOT NULL,
	previous      bytea CHECK (length(previous) = 32),
	positioning   bytea NOT NULL CHECK (length(positioning) = 32),
	-- Of an initial ATX.
	commitment    bytea CHECK (length(commitment) = 32),
	nonce         bigint,
	indices       bytea,
	pow           bigint,
	-- Once a proof of a PoET is chosen: its reference, and the nodes of the membership, 32 bytes each.
	poet_ref      bytea CHECK (length(poet_ref) = 32),
	poet          text,
	member_nodes  bytea,
	member_index  bigint,
	withheld      bytea,
	CHECK ((previous IS NULL) = (commitment IS NOT NULL AND nonce IS NOT NULL AND indices IS NOT NULL AND pow IS NOT NULL)),
	CHECK ((poet_ref IS NULL) = (member_nodes IS NULL AND member_index IS NULL))
);
COMMENT ON TABLE challenges IS 'What each identity registers with PoETs, and the proof that came of it.';
COMMENT ON COLUMN challenges.withheld IS 'The previous ATX, while it is not published: the identity could not sign it before this registration closed.';

CREATE TABLE registrations (
	node_id   bytea NOT NULL CHECK (length(node_id) = 32),
	poet      text NOT NULL,
	-- The public key that the PoET claimed; NULL if it is not known.
	poet_key  bytea CHECK (length(poet_key) = 32),
	challenge bytea NOT NULL CHECK (length(challenge) = 32),
	round     text NOT NULL,
	-- Nanoseconds since 1970.
	round_end bigint NOT NULL,
	PRIMARY KEY (node_id, poet)
);
COMMENT ON TABLE registrations IS 'PoETs that took an identity''s challenge, by their normalised address; the key finds one that has moved.';

CREATE TABLE niposts (
	node_id         bytea PRIMARY KEY CHECK (length(node_id) = 32),
	nonce           bigint NOT NULL,
	indices         bytea NOT NULL,
	pow             bigint NOT NULL,
	labels_per_unit bigint NOT NULL,
	units           bigint NOT NULL,
	vrf_nonce       bigint NOT NULL,
	-- Fixed with the proof, so that the ATX has the same bytes whenever it is assembled.
	coinbase        bytea NOT NULL CHECK (length(coinbase) = 24)
);
COMMENT ON TABLE niposts IS 'The proof of space on the chosen PoET proof: all that an ATX lacked.';

CREATE TABLE certificates (
	node_id   bytea NOT NULL CHECK (length(node_id) = 32),
	certifier bytea NOT NULL,
	-- The PoETs that it is used for; NULL after an import.
	poets     text[],
	data      bytea NOT NULL,
	signature bytea NOT NULL,
	PRIMARY KEY (node_id, certifier)
);
COMMENT ON TABLE certificates IS 'What lets identities register with PoETs without a proof of work.';

CREATE TABLE steps (
	node_id       bytea PRIMARY KEY CHECK (length(node_id) = 32),
	name          text NOT NULL,
	step          text NOT NULL,
	publish_epoch bigint NOT NULL DEFAULT 0,
	-- Nanoseconds since 1970; 0 where nothing is waited for.
	until         bigint NOT NULL DEFAULT 0,
	message       text NOT NULL DEFAULT '',
	message_class text NOT NULL DEFAULT '',
	since         timestamptz NOT NULL DEFAULT clock.clock_timestamp(),
	remote        boolean NOT NULL DEFAULT false,
	-- These are the names of smeshery.v1.IdentityState, so that no client meets a state without a name.
	CONSTRAINT identity_state CHECK (step IN (
		'pending',
		'waiting_for_data', 'initializing', 'initial_proof', 'waiting_for_sync', 'waiting_for_window', 'registering',
		'waiting_for_poet', 'proving', 'waiting_to_publish', 'publishing', 'published',
		'stopped', 'halted', 'retired', 'no_key', 'chain_broken'
	))
);
COMMENT ON TABLE steps IS 'Where each identity is in its life, for people to look at; nothing depends on it.';
COMMENT ON COLUMN steps.remote IS 'Without data the identity waits for its post-service; otherwise post-workers initialize it.';

CREATE TABLE preserved (
	place    bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	id       bytea NOT NULL CHECK (length(id) = 32),
	received bigint NOT NULL,
	blob     bytea NOT NULL
);
COMMENT ON TABLE preserved IS 'ATXs on which own identities build and which a checkpoint lacks: they are judged again, in this order, before identities live on.';
CREATE INDEX preserved_by_id ON preserved (id);

CREATE TABLE awaited_atxs (
	node_id       bytea PRIMARY KEY CHECK (length(node_id) = 32),
	atx           bytea NOT NULL CHECK (length(atx) = 32),
	publish_epoch bigint NOT NULL
);
COMMENT ON TABLE awaited_atxs IS 'The last ATX that an identity published on another node. Until it is stored here, no ATX is built: two on the same previous one are malfeasance.';

-- The replicas, which divide the identities among them.

CREATE TABLE members (
	instance    text PRIMARY KEY CHECK (instance <> ''),
	-- 32 bytes for each identity whose key the process has.
	identities  bytea NOT NULL,
	holder      text NOT NULL,
	lapses      bigint DEFAULT 0,
	waits_until timestamptz NOT NULL DEFAULT '-infinity',
	stalled     boolean NOT NULL DEFAULT false,
	keys_hash   bytea NOT NULL GENERATED ALWAYS AS (sha256(identities)) STORED
);
COMMENT ON TABLE members IS 'Processes that share the identities, as long as they are alive.';
COMMENT ON COLUMN members.holder IS 'The heartbeat of the process, in lease_holders.';
COMMENT ON COLUMN members.lapses IS 'Those of the heartbeat when the process joined; NULL until then. After another one, it must join again.';
COMMENT ON COLUMN members.keys_hash IS 'Spares writing or reading the identities while they stay the same.';
COMMENT ON COLUMN members.waits_until IS 'Until then the process takes no identities from those that do not wait.';
COMMENT ON COLUMN members.stalled IS 'Its identities try in vain to register, to fetch a PoET proof or to publish.';

-- It is no view, because a restore replaces the tables with the old ones.
CREATE FUNCTION live_members()
RETURNS TABLE (instance text, identities bytea, waits_until timestamptz, stalled boolean, keys_hash bytea)
LANGUAGE sql STABLE AS $$
	SELECT m.instance, m.identities, m.waits_until, m.stalled, m.keys_hash
	FROM activation.members AS m
	JOIN activation.lease_holders AS h USING (holder, lapses)
	WHERE h.expires_at > clock.statement_timestamp()
$$;

CREATE TABLE key_requests (
	recipient  bytea PRIMARY KEY,
	identities bytea NOT NULL,
	sealed     bytea,
	instance   text NOT NULL
);
COMMENT ON TABLE key_requests IS 'Keys that a replica of activation lacks. Only the process that asked can read the answer, so a backup has no keys.';
COMMENT ON COLUMN key_requests.recipient IS 'A public key whose private half is only in the memory of that process.';
COMMENT ON COLUMN key_requests.identities IS '32 bytes for each identity.';

CREATE TABLE backups (
	instance   text NOT NULL,
	succeeded  boolean NOT NULL,
	ended_at   timestamptz NOT NULL,
	expires_at timestamptz NOT NULL,
	file       text NOT NULL,
	identities bytea[] NOT NULL,
	error      text NOT NULL,
	error_class text NOT NULL DEFAULT '',
	PRIMARY KEY (instance, succeeded)
);
COMMENT ON TABLE backups IS 'The last backup that each replica has written and read back, and its last attempt that failed.';
COMMENT ON COLUMN backups.expires_at IS 'From then on, the row is no evidence that the backup still exists.';

-- The queue of tasks for workers.

CREATE TYPE task_kind AS ENUM (
	'PostInit', 'PostProve', 'K2Pow', 'PostDelete', 'PostCheck', 'PostRepair', 'PostRehearse', 'PostHide', 'PostChecksum');
CREATE TYPE task_state AS ENUM ('waiting', 'running', 'completed', 'failed', 'cancelled');

CREATE TABLE tasks (
	id            bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	kind          task_kind NOT NULL,
	node_id       bytea NOT NULL CHECK (length(node_id) = 32),
	-- What makes two requests the same task, beside kind and node.
	key           bytea NOT NULL,
	input         bytea NOT NULL,
	state         task_state NOT NULL DEFAULT 'waiting',
	-- When the result is of no use any more.
	deadline      timestamptz NOT NULL DEFAULT 'infinity',
	-- The end of a proof's cycle gap, which depends on the identity's schedule.
	due           timestamptz,
	not_before    timestamptz NOT NULL DEFAULT '-infinity',
	attempts      integer NOT NULL DEFAULT 0,
	worker        text,
	heartbeat     timestamptz,
	-- The disk, or for a proof of work the worker, that returned an invalid result, and when.
	suspect       text,
	suspected_at  timestamptz,
	-- In units of the kind: labels, bytes.
	done          bigint NOT NULL DEFAULT 0,
	total         bigint NOT NULL DEFAULT 0,
	-- Of an initialization: its units and its directory, as in the input; when the identity's registrations close, in
	-- milliseconds of Unix time modulo the epoch; and the Unix time of the one that its last attempt could reach.
	units         bigint NOT NULL DEFAULT 0,
	dir           text NOT NULL DEFAULT '',
	phase         bigint NOT NULL DEFAULT 0,
	registration  bigint NOT NULL DEFAULT 0,
	result        bytea,
	-- Why it failed, or why it waits again.
	error         text NOT NULL DEFAULT '',
	error_class   text NOT NULL DEFAULT '',
	created_at    timestamptz NOT NULL DEFAULT clock.clock_timestamp(),
	ended_at      timestamptz,
	taken_at      timestamptz,
	measured_at   timestamptz,
	measured_done bigint NOT NULL DEFAULT 0,
	advanced_at   timestamptz,
	target_disk   text,
	target_place  text,
	target_dir    text,
	source_disk   text NOT NULL DEFAULT '',
	source_dir    text NOT NULL DEFAULT '',
	deletable     bigint NOT NULL DEFAULT 0,
	-- Of a proof of work: the server whose proof needs it.
	requested_by  text NOT NULL DEFAULT '',
	-- The span that has submitted the task; empty outside of a trace.
	traceparent   text NOT NULL DEFAULT '',
	UNIQUE (kind, node_id, key),
	CONSTRAINT running_has_worker CHECK ((state = 'running') = (worker IS NOT NULL AND heartbeat IS NOT NULL)),
	CONSTRAINT completed_has_result CHECK ((state = 'completed') = (result IS NOT NULL)),
	CONSTRAINT ended_has_time CHECK ((state IN ('completed', 'failed', 'cancelled')) = (ended_at IS NOT NULL))
);
COMMENT ON TABLE tasks IS 'Work for machines; the most urgent deadline goes first.';
COMMENT ON COLUMN tasks.attempts IS 'Tells takings of a task apart: only the last may beat and finish.';
COMMENT ON COLUMN tasks.taken_at IS 'The start of the last attempt.';
COMMENT ON COLUMN tasks.measured_done IS 'The first progress of the attempt or pass, at measured_at: speeds leave out what earlier attempts did.';
COMMENT ON COLUMN tasks.advanced_at IS 'When done last changed.';
COMMENT ON COLUMN tasks.target_disk IS 'With place and dir, the copy that the task is for. NULL is the one that is used.';
COMMENT ON COLUMN tasks.source_disk IS 'With dir, a copy whose labels need not be computed.';
CREATE INDEX tasks_waiting ON tasks (deadline, id) WHERE state = 'waiting';
CREATE INDEX tasks_running ON tasks (heartbeat) WHERE state = 'running';
CREATE INDEX tasks_due ON tasks (deadline) WHERE state IN ('waiting', 'running');
CREATE INDEX tasks_ended ON tasks (ended_at) WHERE state IN ('completed', 'failed', 'cancelled');

CREATE TABLE held_proofs (
	worker    text PRIMARY KEY,
	tasks     bigint[] NOT NULL,
	heartbeat timestamptz NOT NULL
);
COMMENT ON TABLE held_proofs IS 'A worker''s last heartbeat for all its proofs that did not advance; their rows in tasks are not written.';

-- The body is a string, so that the function is not bound to the table: a restore replaces that with the old one.
CREATE FUNCTION held_within(milliseconds bigint) RETURNS TABLE (worker text, id bigint)
LANGUAGE sql STABLE AS $$
	SELECT h.worker, unnest(h.tasks)
	FROM activation.held_proofs AS h
	WHERE h.heartbeat >= clock.statement_timestamp() - milliseconds * interval '1 millisecond'
$$;

-- PoST data, and the disks and workers that have it.

-- Data that is gone is not data that was never made: it is waited for, unless an
-- operator requests that it is initialized again.
CREATE TABLE post_data (
	node_id            bytea PRIMARY KEY CHECK (length(node_id) = 32),
	-- The disk that the data lies on; NULL while no worker has begun.
	disk               text,
	commitment         bytea CHECK (length(commitment) = 32),
	units              bigint NOT NULL DEFAULT 0,
	labels_per_unit    bigint NOT NULL DEFAULT 0,
	nonce              bigint,
	complete           boolean NOT NULL DEFAULT false,
	-- The disk that returned the last valid proof.
	proved_by          text,
	-- Its directory on the disk's machine.
	dir                text NOT NULL DEFAULT '',
	-- A larger size for which its disk has labels or reserves room; 0 is none.
	growing            bigint NOT NULL DEFAULT 0,
	finished           boolean NOT NULL DEFAULT false,
	unavailable_reason text NOT NULL DEFAULT '',
	reported_reason    text NOT NULL DEFAULT '',
	reinitialize       boolean NOT NULL DEFAULT false,
	place              text NOT NULL DEFAULT '',
	full_units         bigint NOT NULL DEFAULT 0,
	default_units      bigint NOT NULL DEFAULT 0,
	move_to            text NOT NULL DEFAULT '',
	move_rate          bigint NOT NULL DEFAULT 0,
	may_compute        boolean NOT NULL DEFAULT false,
	moved_to           text NOT NULL DEFAULT '',
	placed_on          text NOT NULL DEFAULT '',
	CHECK (NOT complete OR (disk IS NOT NULL AND commitment IS NOT NULL AND nonce IS NOT NULL))
);
COMMENT ON TABLE post_data IS 'Where data of own identities lies; only workers with that disk get its tasks.';
COMMENT ON COLUMN post_data.finished IS 'The data was complete once.';
COMMENT ON COLUMN post_data.unavailable_reason IS 'Why data that was begun cannot be used now; empty if nothing is wrong.';
COMMENT ON COLUMN post_data.reinitialize IS 'An operator requested that what is missing is initialized again.';
COMMENT ON COLUMN post_data.place IS 'A copy of a whole disk has the same name at another place. Empty is any.';
COMMENT ON COLUMN post_data.full_units IS 'The largest size that was proved or initialized since the last shrink. A smaller copy is only a substitute.';
COMMENT ON COLUMN post_data.default_units IS 'The size that the settings of its holder request; 0 is none.';
COMMENT ON COLUMN post_data.reported_reason IS 'The last unavailable_reason that operators were notified of.';
COMMENT ON COLUMN post_data.move_to IS 'The placement to which an operator has the data moved; empty once it is there.';
COMMENT ON COLUMN post_data.may_compute IS 'An operator has confirmed that its move computes the labels that no disk can supply.';
COMMENT ON COLUMN post_data.moved_to IS 'The disk on which its last move has ended, and to which it returns after an outage.';
COMMENT ON COLUMN post_data.move_rate IS 'The most bytes that the move reads from a disk in a second; 0 is no limit.';
COMMENT ON COLUMN post_data.placed_on IS 'The storage worker that was given the data to initialize, and owes a proof of it; empty is none.';
CREATE INDEX post_data_by_disk ON post_data (disk);

-- Anybody may connect for an identity. Who proved goes before data on disks, who did not
-- never keeps it from proving.
CREATE TABLE post_services (
	node_id         bytea PRIMARY KEY CHECK (length(node_id) = 32),
	-- The process that has the connection.
	holder          text NOT NULL,
	connection      bigint NOT NULL,
	seen            timestamptz NOT NULL,
	commitment      bytea NOT NULL CHECK (length(commitment) = 32),
	units           bigint NOT NULL,
	labels_per_unit bigint NOT NULL,
	nonce           bigint,
	proved          boolean NOT NULL DEFAULT false,
	open            boolean NOT NULL DEFAULT false
);
COMMENT ON TABLE post_services IS 'Post-services that are connected: one for an identity.';
COMMENT ON COLUMN post_services.proved IS 'A proof of this connection was verified.';
COMMENT ON COLUMN post_services.seen IS 'When it connected. renewed_post_services has its last sign of life.';
COMMENT ON COLUMN post_services.open IS 'The holder has confirmed the connection, which then lasts as long as its row in lease_holders.';

CREATE FUNCTION renewed_post_services()
RETURNS TABLE (node_id bytea, seen timestamptz, commitment bytea, units bigint, labels_per_unit bigint, nonce bigint, proved boolean)
LANGUAGE sql STABLE AS $$
	SELECT p.node_id, CASE WHEN h.expires_at > clock.statement_timestamp() THEN clock.statement_timestamp() ELSE p.seen END,
		p.commitment, p.units, p.labels_per_unit, p.nonce, p.proved
	FROM activation.post_services AS p
	LEFT JOIN activation.lease_holders AS h ON h.holder = p.holder AND p.open
$$;

CREATE TABLE disks (
	-- Empty for a place at which no disk is mounted.
	name         text NOT NULL,
	place        text NOT NULL CHECK (place <> ''),
	present      boolean NOT NULL DEFAULT true,
	-- The worker that announced it there last.
	worker       text NOT NULL DEFAULT '',
	-- The DiskStatus of its last announcement, and when that was made or its worker stopped.
	status       jsonb NOT NULL DEFAULT '{}',
	seen         timestamptz NOT NULL DEFAULT clock.clock_timestamp(),
	-- The bytes that all data which is placed on it may have. Writing labels does not change that.
	capacity     bigint NOT NULL DEFAULT 0,
	rehearsed_at timestamptz NOT NULL DEFAULT '-infinity',
	rehearsed_by text NOT NULL DEFAULT '',
	stored       bigint NOT NULL DEFAULT 0,
	-- The last WorkerReport of the last worker that was stopped while it had the disk.
	stopped      jsonb CHECK (octet_length(stopped::text) < 8192),
	PRIMARY KEY (name, place)
);
COMMENT ON TABLE disks IS 'Disks by the places (WORKER:DISK) where workers found them, and whether each is there now.';
COMMENT ON COLUMN disks.rehearsed_at IS 'When its last rehearsal was submitted, for the worker rehearsed_by.';
COMMENT ON COLUMN disks.stored IS 'The bytes of its capacity that were written at its last scan.';
CREATE INDEX disks_by_place ON disks (place);

CREATE TABLE copies (
	id            bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	disk          text NOT NULL,
	place         text NOT NULL,
	dir           text NOT NULL,
	node_id       bytea NOT NULL CHECK (length(node_id) = 32),
	commitment    bytea NOT NULL CHECK (length(commitment) = 32),
	units         bigint NOT NULL,
	growing       bigint NOT NULL DEFAULT 0,
	nonce         bigint NOT NULL DEFAULT 0,
	complete      boolean NOT NULL,
	invalid       boolean NOT NULL DEFAULT false,
	flaw          text NOT NULL DEFAULT '',
	flaw_class    text NOT NULL DEFAULT '',
	bytes         bigint NOT NULL,
	extent        bigint NOT NULL,
	stamp         bigint NOT NULL DEFAULT 0,
	origin        bigint NOT NULL DEFAULT 0,
	sampled_at    timestamptz NOT NULL DEFAULT '-infinity',
	verified_at   timestamptz,
	failure       text NOT NULL DEFAULT '',
	wrong         bigint[] NOT NULL DEFAULT '{}',
	unprovable    boolean NOT NULL DEFAULT false,
	preferred     boolean NOT NULL DEFAULT false,
	used          boolean NOT NULL DEFAULT false,
	borrowed      text NOT NULL DEFAULT '',
	deletable     bigint NOT NULL DEFAULT 0,
	spare_for     bigint REFERENCES copies ON DELETE SET NULL,
	compared_with bigint,
	suspects      bigint[] NOT NULL DEFAULT '{}',
	left_out      bigint[] NOT NULL DEFAULT '{}',
	comparisons   integer NOT NULL DEFAULT 0,
	obstacle      text NOT NULL DEFAULT '',
	obstacle_at   timestamptz,
	has_proved    boolean NOT NULL DEFAULT false,
	UNIQUE (node_id, disk, place, dir),
	FOREIGN KEY (disk, place) REFERENCES disks ON DELETE CASCADE
);
COMMENT ON TABLE copies IS 'The inventory: each directory with PoST data that a worker has found. The columns up to origin are as it reports them.';
COMMENT ON COLUMN copies.node_id IS 'Zero if it is not known whose labels these are.';
COMMENT ON COLUMN copies.sampled_at IS 'When the last sample ended; -infinity asks for one.';
COMMENT ON COLUMN copies.verified_at IS 'When a sample was last right; NULL if the files have changed or failed since.';
COMMENT ON COLUMN copies.failure IS 'Why its last sample or proof failed.';
COMMENT ON COLUMN copies.wrong IS 'The index of a wrong label for each file that has one.';
COMMENT ON COLUMN copies.unprovable IS 'A proof has failed on it, and nothing has succeeded since.';
COMMENT ON COLUMN copies.preferred IS 'These files returned the last valid proof, or a drain moved the identity to them.';
COMMENT ON COLUMN copies.has_proved IS 'It has returned a valid proof at some time, or has succeeded such a copy of its worker or disk.';
COMMENT ON COLUMN copies.used IS 'post_data names it.';
COMMENT ON COLUMN copies.borrowed IS 'The other file systems than that of its disk on which it has files, separated by spaces.';
COMMENT ON COLUMN copies.deletable IS 'The bytes of it whose deletion an operator has confirmed; 0 is no confirmation.';
COMMENT ON COLUMN copies.spare_for IS 'The copy that was verified while this one was out of reach. NULL if either has changed since.';
COMMENT ON COLUMN copies.compared_with IS 'Like spare_for, for a read-only copy: the checksums have matched, but its files were not hidden.';
COMMENT ON COLUMN copies.suspects IS 'The index of a label for each file whose checksum has differed from that of the used copy.';
COMMENT ON COLUMN copies.left_out IS 'The index of a wrong label for each file that was compared with the used copy byte by byte. Verifications leave such a file out.';
COMMENT ON COLUMN copies.comparisons IS 'How often its suspect files were compared byte by byte.';
COMMENT ON COLUMN copies.obstacle IS 'Why the last verification without it has failed, at obstacle_at.';
CREATE INDEX copies_by_disk ON copies (disk, sampled_at);
CREATE INDEX copies_unused ON copies (disk, place) WHERE NOT used;
CREATE INDEX copies_by_spare_for ON copies (spare_for) WHERE spare_for IS NOT NULL;
CREATE INDEX copies_by_compared_with ON copies (compared_with) WHERE compared_with IS NOT NULL;

CREATE TYPE verification_stage AS ENUM ('hiding', 'reading', 'comparing', 'proving', 'passed');
CREATE TABLE verifications (
	node_id      bytea PRIMARY KEY CHECK (length(node_id) = 32),
	unused_copy  bigint NOT NULL,
	used_copy    bigint NOT NULL,
	stage        verification_stage NOT NULL DEFAULT 'hiding',
	challenge    bytea NOT NULL CHECK (length(challenge) = 32),
	needs_proof  boolean NOT NULL,
	hide_task    bigint,
	hide_attempt integer,
	checksums    bytea NOT NULL DEFAULT '',
	stage_task   bigint
);
COMMENT ON TABLE verifications IS 'The used copies that are being verified while an unused copy is out of reach.';
COMMENT ON COLUMN verifications.hide_task IS 'The PostHide of the unused copy; NULL if its disk is unmounted instead.';
COMMENT ON COLUMN verifications.hide_attempt IS 'The attempt that hides the files. Any other attempt has put them back in between.';
COMMENT ON COLUMN verifications.checksums IS 'The bus.v1.Checksums of the used copy.';
COMMENT ON COLUMN verifications.stage_task IS 'The PostChecksum or the PostProve of the used copy that the stage waits for.';

CREATE TABLE drains (
	disk        text PRIMARY KEY,
	-- Those of its data when the drain began.
	units       bigint NOT NULL,
	destination text NOT NULL DEFAULT '',
	rate        bigint NOT NULL DEFAULT 0,
	keep_device boolean NOT NULL DEFAULT false
);
COMMENT ON TABLE drains IS 'Disks whose data moves to others. A row outlasts the drain: the disk still has the old copies.';
COMMENT ON COLUMN drains.destination IS 'With rate and keep_device, as in bus.v1.DrainRequest.';

CREATE TABLE disk_requests (
	id         bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	worker     text NOT NULL,
	request    jsonb NOT NULL,
	result     jsonb,
	expires_at timestamptz NOT NULL
);
COMMENT ON TABLE disk_requests IS 'What operators ask of storage workers (bus.v1.DiskRequest), while they wait for the result.';

CREATE TABLE enrollments (
	name  text  PRIMARY KEY,
	entry jsonb NOT NULL
);
COMMENT ON TABLE enrollments IS 'The list of workers and revoked servers, through which replicas merge the lists in their files.';
COMMENT ON COLUMN enrollments.entry IS 'The version, the hash of a token, and the fingerprint of a key. It has no secret.';

-- Double-signing protection.

CREATE TABLE signing_records (
	node_id bytea PRIMARY KEY CHECK (length(node_id) = 32),
	state   text NOT NULL DEFAULT 'listening' CHECK (state IN ('active', 'listening', 'halted', 'retired')),
	reason  text NOT NULL DEFAULT 'no_history',
	since   bigint NOT NULL DEFAULT 0,
	marks   bytea NOT NULL DEFAULT '',
	digest  bigint NOT NULL DEFAULT 0,
	stopped boolean NOT NULL GENERATED ALWAYS AS (state IN ('halted', 'retired')) STORED
) WITH (fillfactor = 40); -- each round of hare may update every row
ALTER TABLE signing_records ALTER COLUMN marks SET STORAGE PLAIN;
COMMENT ON TABLE signing_records IS 'The signing.Record of each local identity. A file beside the keys has the same, and repairs this table.';
COMMENT ON COLUMN signing_records.state IS 'Follows from the reason.';
COMMENT ON COLUMN signing_records.since IS 'When the reason began, in microseconds since 1970.';
COMMENT ON COLUMN signing_records.marks IS 'The highest signed slots of each kind, with the hashes of the signed bytes.';
COMMENT ON COLUMN signing_records.digest IS 'A checksum of the marks, by which the table is compared with the file.';
COMMENT ON COLUMN signing_records.stopped IS 'The identity signs nothing without an operator. A halted one still registers with PoETs.';

CREATE TABLE signing_revisions (
	revision uuid PRIMARY KEY DEFAULT gen_random_uuid()
);
COMMENT ON TABLE signing_revisions IS 'Its rows change with each commit that changes signing_records. Maintained by a trigger.';

-- Each statement adds a row, and the guard merges them later. With a single row, all signers would wait for each other.
CREATE FUNCTION revise_signing_records() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
	INSERT INTO signing_revisions DEFAULT VALUES;
	RETURN NULL;
END
$$;
CREATE TRIGGER revise_signing_records AFTER INSERT OR UPDATE OR DELETE OR TRUNCATE ON signing_records
	FOR EACH STATEMENT EXECUTE FUNCTION revise_signing_records();

CREATE FUNCTION signing_revision() RETURNS text LANGUAGE sql STABLE AS $$
	SELECT coalesce(string_agg(revision::text, ' ' ORDER BY revision), '') FROM activation.signing_revisions
$$;

CREATE TABLE signing_database (
	one   boolean PRIMARY KEY DEFAULT true CHECK (one),
	place text NOT NULL
);
COMMENT ON TABLE signing_database IS 'Where the signing records were written. A database that was restored or copied finds itself elsewhere.';

-- The settings of the node, and of single identities.

CREATE TABLE settings (
	name       text PRIMARY KEY,
	-- JSON, as in requests.
	value      text NOT NULL,
	configured text NOT NULL,
	since      timestamptz NOT NULL DEFAULT clock.clock_timestamp()
);
COMMENT ON TABLE settings IS 'What operators set over the API; it goes before the configuration.';
COMMENT ON COLUMN settings.configured IS 'What the configuration said then: if it says something else since, that is newer.';

CREATE TABLE identity_schedules (
	node_id        bytea PRIMARY KEY CHECK (length(node_id) = 32),
	option         text NOT NULL DEFAULT '',
	assigned       text NOT NULL DEFAULT '',
	changed        bigint NOT NULL DEFAULT 0,
	last_challenge jsonb NOT NULL DEFAULT '{"publish_epoch": 0}'
);
COMMENT ON TABLE identity_schedules IS 'The schedule.State of identities. A file beside the keys has the same, and repairs this table.';
COMMENT ON COLUMN identity_schedules.changed IS 'Microseconds since 1970. It grows in the order of commits, under the lock "schedules".';
CREATE INDEX identity_schedules_changed ON identity_schedules (changed);

CREATE TABLE identity_options (
	node_id   bytea PRIMARY KEY CHECK (length(node_id) = 32),
	key_file  text NOT NULL,
	units     bigint NOT NULL CHECK (units >= 0),
	coinbase  bytea CHECK (length(coinbase) = 24),
	placement text NOT NULL,
	-- An operator has confirmed that the labels beyond units are deleted.
	shrink    boolean NOT NULL DEFAULT false,
	deletable bigint NOT NULL DEFAULT 0
);
COMMENT ON TABLE identity_options IS 'Settings of single identities; 0, NULL and the empty text are those of the node.';
COMMENT ON COLUMN identity_options.deletable IS 'The bytes that shrink confirms; 0 is those of the units that complete data loses.';

-- The rows of other identities come only from the word of a worker.
CREATE FUNCTION is_known_identity(id bytea) RETURNS boolean LANGUAGE sql STABLE AS $$
	SELECT EXISTS (SELECT FROM activation.steps WHERE node_id = id)
		OR EXISTS (SELECT FROM activation.signing_records WHERE node_id = id)
		OR EXISTS (SELECT FROM activation.identity_options WHERE node_id = id)
		OR EXISTS (SELECT FROM activation.initializations WHERE node_id = id)
		OR EXISTS (SELECT FROM activation.tasks AS t WHERE t.kind = 'PostInit' AND t.node_id = is_known_identity.id)
$$;

-- History and reports for operators.

CREATE TABLE step_history (
	node_id       bytea NOT NULL CHECK (length(node_id) = 32),
	publish_epoch bigint NOT NULL,
	step          text NOT NULL,
	began         timestamptz NOT NULL,
	failure       text NOT NULL,
	PRIMARY KEY (node_id, publish_epoch, step)
);
COMMENT ON TABLE step_history IS 'When each step first began, and its last failure; retries add no rows. Maintained by a trigger on steps.';

CREATE FUNCTION record_step() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
	INSERT INTO step_history AS h
	VALUES (NEW.node_id, NEW.publish_epoch, NEW.step, NEW.since, NEW.message)
	ON CONFLICT (node_id, publish_epoch, step) DO UPDATE SET failure = excluded.failure
	WHERE excluded.failure NOT IN ('', h.failure);
	RETURN NULL;
END
$$;
CREATE TRIGGER record_step AFTER INSERT OR UPDATE ON steps FOR EACH ROW EXECUTE FUNCTION record_step();

CREATE TABLE ended_sessions (
	id       text PRIMARY KEY CHECK (octet_length(id) <= 64),
	operator boolean NOT NULL,
	expires  timestamptz NOT NULL
);
COMMENT ON TABLE ended_sessions IS 'The last sessions of the console whose users signed out, for each role.';

CREATE TABLE missed_epochs (
	node_id bytea PRIMARY KEY CHECK (length(node_id) = 32),
	epoch   bigint NOT NULL
);
COMMENT ON TABLE missed_epochs IS 'Identities that work on an ATX without having published the one before, for whatever reason; epoch is the target of that one.';

CREATE FUNCTION record_missed_epoch() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
	published bigint := (SELECT max(publish_epoch) FROM last_posts_of(NEW.node_id, 4294967296));
BEGIN
	IF coalesce(published < NEW.publish_epoch - 1, EXISTS (
		SELECT FROM step_history WHERE node_id = NEW.node_id AND publish_epoch BETWEEN 1 AND NEW.publish_epoch - 1
	)) THEN
		INSERT INTO missed_epochs AS m VALUES (NEW.node_id, NEW.publish_epoch)
		ON CONFLICT (node_id) DO UPDATE SET epoch = excluded.epoch WHERE m.epoch <> excluded.epoch;
	ELSE
		DELETE FROM missed_epochs WHERE node_id = NEW.node_id;
	END IF;
	RETURN NULL;
END
$$;
CREATE TRIGGER record_missed_epoch AFTER UPDATE ON steps FOR EACH ROW
	WHEN (NEW.publish_epoch NOT IN (0, OLD.publish_epoch)) EXECUTE FUNCTION record_missed_epoch();

CREATE TABLE poet_rounds (
	publish_epoch bigint NOT NULL,
	poet          text NOT NULL,
	ticks         bigint NOT NULL,
	PRIMARY KEY (publish_epoch, poet)
);
COMMENT ON TABLE poet_rounds IS 'The ticks of the valid proofs that PoETs returned for local identities, chosen or not.';

CREATE TABLE interruptions (
	node_id bytea NOT NULL CHECK (length(node_id) = 32),
	cause   text NOT NULL,
	day     date NOT NULL DEFAULT clock.now()::date,
	began   timestamptz NOT NULL DEFAULT clock.clock_timestamp(),
	ended   timestamptz NOT NULL DEFAULT 'infinity',
	PRIMARY KEY (node_id, cause, day)
);
COMMENT ON TABLE interruptions IS 'When identities were halted, stopped or without their data. Those that begin on the same day share a row. Maintained by triggers.';
CREATE INDEX interruptions_recent ON interruptions (ended);

CREATE FUNCTION begin_interruption() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
	INSERT INTO interruptions (node_id, cause)
	SELECT NEW.node_id, TG_ARGV[0]
	WHERE NOT EXISTS (SELECT FROM interruptions WHERE node_id = NEW.node_id AND cause = TG_ARGV[0] AND NOT isfinite(ended))
	ON CONFLICT (node_id, cause, day) DO UPDATE SET ended = 'infinity';
	RETURN NULL;
END
$$;
CREATE FUNCTION end_interruption() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
	UPDATE interruptions
	SET ended = clock.clock_timestamp()
	WHERE node_id = NEW.node_id
		AND cause = TG_ARGV[0]
		AND NOT isfinite(ended);
	RETURN NULL;
END
$$;
CREATE TRIGGER begin_interruption AFTER INSERT OR UPDATE OF state ON signing_records FOR EACH ROW
	WHEN (NEW.state = 'halted') EXECUTE FUNCTION begin_interruption('halted');
CREATE TRIGGER end_interruption AFTER UPDATE OF state ON signing_records FOR EACH ROW
	WHEN (OLD.state = 'halted' AND NEW.state <> 'halted') EXECUTE FUNCTION end_interruption('halted');
CREATE TRIGGER begin_interruption AFTER INSERT OR UPDATE OF step ON steps FOR EACH ROW
	WHEN (NEW.step = 'stopped') EXECUTE FUNCTION begin_interruption('stopped');
CREATE TRIGGER end_interruption AFTER UPDATE OF step ON steps FOR EACH ROW
	WHEN (OLD.step = 'stopped' AND NEW.step <> 'stopped') EXECUTE FUNCTION end_interruption('stopped');
CREATE TRIGGER begin_interruption AFTER INSERT OR UPDATE OF unavailable_reason ON post_data FOR EACH ROW
	WHEN (NEW.unavailable_reason <> '') EXECUTE FUNCTION begin_interruption('data_missing');
CREATE TRIGGER end_interruption AFTER UPDATE OF unavailable_reason ON post_data FOR EACH ROW
	WHEN (OLD.unavailable_reason <> '' AND NEW.unavailable_reason = '') EXECUTE FUNCTION end_interruption('data_missing');

CREATE TABLE workers (
	name   text PRIMARY KEY,
	report jsonb NOT NULL CHECK (octet_length(report::text) < 65536),
	seen   timestamptz NOT NULL DEFAULT clock.clock_timestamp()
);
COMMENT ON TABLE workers IS 'The last report of each post-worker that runs or was lost.';

CREATE TABLE proof_costs (
	node_id          bytea NOT NULL CHECK (length(node_id) = 32),
	rehearsal        boolean NOT NULL GENERATED ALWAYS AS (passes = 0) STORED,
	ended_at         timestamptz NOT NULL DEFAULT clock.clock_timestamp(),
	disk             text NOT NULL,
	-- The other columns are those of bus.v1.ProofCost. Times are in milliseconds, and rates for a second.
	bytes            bigint NOT NULL,
	nonces           integer NOT NULL,
	passes           integer NOT NULL,
	solving          bigint NOT NULL,
	reading          bigint NOT NULL,
	read_rate        bigint NOT NULL,
	hash_rate        bigint NOT NULL,
	scan_rate        bigint NOT NULL,
	remote_hash_rate bigint NOT NULL,
	cores            integer NOT NULL,
	version          text NOT NULL DEFAULT ''
);
COMMENT ON TABLE proof_costs IS 'The last 32 proofs and 32 rehearsals of each identity, as their workers report them.';
COMMENT ON COLUMN proof_costs.version IS 'The release of the worker.';
CREATE INDEX proof_costs_by_node ON proof_costs (node_id, rehearsal, ended_at);
CREATE INDEX proof_costs_by_disk ON proof_costs (disk, rehearsal, ended_at);
