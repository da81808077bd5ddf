-- name: lock_data
SELECT FROM post_data WHERE node_id = ANY ($1::bytea[]) ORDER BY node_id FOR UPDATE

-- name: choose
-- With $16 another copy is used: tasks that run on the old one are requeued, and its failures are not the new one's.
WITH marked AS (
	UPDATE copies SET used = id = $15 WHERE node_id = $1 AND used <> (id = $15)
), requeued AS (
	UPDATE tasks SET state = 'waiting', worker = NULL, heartbeat = NULL, not_before = '-infinity'
	WHERE $16 AND kind IN ('PostProve', 'PostCheck', 'PostRehearse') AND node_id = $1 AND state IN ('waiting', 'running') AND target_disk IS NULL
), outdated AS (
	DELETE FROM tasks WHERE $16 AND kind = 'PostCheck' AND node_id = $1 AND state IN ('completed', 'failed', 'cancelled')
)
UPDATE post_data SET disk = nullif($2, ''), place = $3, dir = $4, commitment = nullif($5::bytea, decode(repeat('00', 32), 'hex')),
	units = $6, growing = $7, nonce = $8, complete = $9, finished = $10, reinitialize = $11, unavailable_reason = $12, full_units = $13,
	labels_per_unit = $14, proved_by = CASE WHEN NOT $16 THEN proved_by END
WHERE node_id = $1

-- name: spend_confirmation
-- An operator may have given another one since it was read.
UPDATE identity_options SET shrink = false, deletable = 0 WHERE node_id = $1 AND units = $2 AND deletable = $3

-- name: cancel_changes
UPDATE tasks SET state = 'cancelled', worker = NULL, heartbeat = NULL, error = '', ended_at = clock.clock_timestamp()
WHERE id = ANY ($1::bigint[]) AND state IN ('waiting', 'running')

-- name: set_work
-- With $8, the worker of the task must stop.
UPDATE tasks SET target_disk = nullif($2, ''), target_place = nullif($3, ''), target_dir = CASE WHEN $2 <> '' THEN $4 END,
	source_disk = $5, source_dir = $6, deletable = $7, state = CASE WHEN $8 THEN 'waiting' ELSE state END,
	worker = CASE WHEN NOT $8 THEN worker END, heartbeat = CASE WHEN NOT $8 THEN heartbeat END,
	done = CASE WHEN $8 THEN 0 ELSE done END
WHERE id = $1 AND state IN ('waiting', 'running')

-- name: default_units
-- Stores the size that the settings request of the identities $1: $4 for the supervised one $3, and otherwise $2. That
-- may be meant for the new identities of a farm. So it returns how many have more than was requested of them alone.
WITH requested AS (
	SELECT node_id, CASE WHEN remote THEN 0 WHEN node_id = $3 THEN $4::bigint ELSE $2::bigint END AS units
	FROM steps JOIN unnest($1::bytea[]) AS held (node_id) USING (node_id)
), stored AS (
	UPDATE post_data AS s SET default_units = r.units FROM requested AS r WHERE s.node_id = r.node_id AND s.default_units <> r.units
)
SELECT count(*)::float8 FROM requested AS r JOIN post_data AS s USING (node_id) LEFT JOIN identity_options AS o USING (node_id)
WHERE node_id = $3 AND coalesce(o.units, 0) = 0 AND r.units BETWEEN 1 AND s.units - 1 AND s.complete AND s.growing = 0

-- name: drain
-- The disk's labels are given up only for copies that are verified from now on.
WITH begun AS (
	INSERT INTO drains SELECT $1::text, coalesce(sum(units), 0) FROM post_data WHERE disk = $1 ON CONFLICT DO NOTHING RETURNING disk
)
UPDATE copies SET sampled_at = '-infinity'
WHERE EXISTS (SELECT FROM begun) AND node_id = ANY ($2::bytea[]) AND disk <> $1 AND failure = ''

-- name: cancel_drain
-- Data that has moved stays on its new disk.
WITH ended AS (DELETE FROM drains WHERE disk = $1 RETURNING disk)
UPDATE copies SET preferred = used WHERE EXISTS (SELECT FROM ended) AND node_id IN (
	SELECT node_id FROM copies WHERE node_id = ANY ($2::bytea[]) AND used AND disk <> $1 AND verified_at IS NOT NULL)

-- name: lock_data_of
SELECT FROM post_data WHERE node_id = (SELECT node_id FROM tasks WHERE id = $1 AND kind <> 'K2Pow') FOR UPDATE
