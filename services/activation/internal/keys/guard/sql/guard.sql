-- name: audit
INSERT INTO audit (node_id, event, kind, major, minor, hash, term, detail)
SELECT * FROM unnest($1::bytea[], $2::text[], $3::smallint[], $4::bigint[], $5::bigint[], $6::bytea[], $7::bigint[], $8::text[])

-- name: begin
-- The commit waits for the disk, and for the synchronous standby where there is one,
-- whatever the server's default. Plans depend on how many slots are asked for.
SELECT
	set_config('synchronous_commit', 'on', true),
	set_config('plan_cache_mode', 'force_custom_plan', true),
	pg_advisory_xact_lock_shared(hashtextextended('smeshery activation quarantine', 0))

-- name: lock_exclusive
SELECT pg_advisory_xact_lock(hashtextextended('smeshery activation quarantine', 0))

-- name: quarantine
INSERT INTO quarantine AS q (node_id, kind, through_major, reason)
SELECT $1, kind, through_major, $4 FROM unnest($2::smallint[], $3::bigint[]) AS k (kind, through_major)
ON CONFLICT (node_id, kind) DO UPDATE
SET through_major = greatest(q.through_major, excluded.through_major), reason = excluded.reason, since = excluded.since

-- name: retire_copied
-- Slots in quarantine may have been signed before a restore, and ATXs up to the awaited one
-- before the identity moved here. A fetched ATX may also be older than all records.
WITH r AS (
	INSERT INTO retired (node_id, reason)
	SELECT $1, $6
	WHERE NOT EXISTS (
		SELECT FROM signed_slots WHERE node_id = $1 AND kind = $2 AND major = $3 AND hash = $4
	) AND NOT EXISTS (
		SELECT FROM quarantine WHERE node_id IN ($1, ''::bytea) AND kind = $2 AND $3 <= through_major
	) AND NOT EXISTS (
		SELECT FROM awaited_atxs WHERE node_id = $1 AND $3 <= publish_epoch
	) AND ($5::boolean OR EXISTS (
		SELECT FROM signed_slots WHERE node_id = $1 AND kind = $2 AND major < $3
	))
	ON CONFLICT DO NOTHING
	RETURNING node_id, reason
)
INSERT INTO audit (node_id, event, kind, major, hash, detail)
SELECT node_id, 'retired', $2, $3, $4, reason FROM r

-- name: retire_restored
-- Only the operator names volumes.
WITH r AS (
	INSERT INTO retired (node_id, reason)
	SELECT node_id, $1 FROM identity_options WHERE volume <> ''
	ON CONFLICT DO NOTHING
	RETURNING node_id
)
INSERT INTO audit (node_id, event, detail) SELECT node_id, 'retired', $1 FROM r

-- name: sign_slots
WITH requested AS (
	SELECT *
	FROM unnest($1::int[], $2::bytea[], $3::smallint[], $4::bigint[], $5::bigint[], $6::bytea[], $7::bigint[],
		$8::text[], $9::boolean[]) AS w (n, node_id, kind, major, minor, hash, term, lease, guarded)
), held AS MATERIALIZED (
	SELECT name, term
	FROM lease
	WHERE name = ANY ($8::text[])
	ORDER BY name
	FOR SHARE
), owned AS MATERIALIZED (
	SELECT w.*, EXISTS (
		SELECT FROM quarantine AS q
		WHERE q.node_id IN (w.node_id, ''::bytea) AND q.kind = w.kind AND w.major <= q.through_major
	) OR EXISTS (
		SELECT FROM retired AS r WHERE r.node_id = w.node_id
	) AS quarantined
	FROM requested AS w
	JOIN held AS h ON h.name = w.lease AND h.term = w.term
), fresh AS (
	INSERT INTO signed_slots (node_id, kind, major, minor, hash, term)
	SELECT DISTINCT ON (node_id, kind, major, minor) node_id, kind, major, minor, hash, term
	FROM owned
	WHERE guarded AND NOT quarantined
	ORDER BY node_id, kind, major, minor, n
	ON CONFLICT DO NOTHING
	RETURNING node_id, kind, major, minor, hash
)
SELECT w.n, o.n IS NOT NULL, coalesce(o.quarantined, false), f.hash, s.hash
FROM requested AS w
LEFT JOIN owned AS o ON o.n = w.n
LEFT JOIN fresh AS f ON (f.node_id, f.kind, f.major, f.minor) = (w.node_id, w.kind, w.major, w.minor)
LEFT JOIN signed_slots AS s ON (s.node_id, s.kind, s.major, s.minor) = (w.node_id, w.kind, w.major, w.minor)
