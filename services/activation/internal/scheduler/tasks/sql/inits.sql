-- name: init_candidates
-- The initializations that worker $1 with disks $2 may take, the oldest of each that are alike. Missing or damaged data
-- is initialized again only if an operator requests it.
SELECT min(t.id), coalesce(s.disk, ''), t.units, coalesce(o.placement, ''), t.dir, t.phase,
	CASE WHEN s.disk IS NULL THEN 0 ELSE t.done END
FROM tasks AS t
LEFT JOIN post_data AS s USING (node_id)
LEFT JOIN identity_options AS o USING (node_id)
WHERE t.kind = 1 AND (t.state = 1 OR t.state = 2 AND t.heartbeat < clock_timestamp() - $3::bigint * interval '1 millisecond')
	AND t.not_before <= clock_timestamp() AND t.deadline > clock_timestamp()
	AND (s.disk IS NULL OR s.disk = ANY ($2::text[])) AND coalesce(s.trouble, '') = ''
	-- After an invalid result, other workers have a minute to take the task.
	AND (t.suspect IS NULL OR t.suspect <> $1 AND t.suspect <> ALL ($2) OR t.suspected_at < clock_timestamp() - interval '1 min')
GROUP BY 2, 3, 4, 5, 6, 7

-- name: init_running
SELECT registration, units, done FROM tasks
WHERE kind = 1 AND state = 2 AND heartbeat >= clock_timestamp() - $1::bigint * interval '1 millisecond'

-- name: init_speed
-- The labels a second of all workers together: those of the running and the last initializations, by the time in which
-- any of them advanced.
WITH recent AS (
	SELECT sum(done - measured_done)::float8 AS labels, range_agg(tstzrange(measured_at, advanced_at)) AS busy
	FROM (
		SELECT done, measured_done, measured_at, advanced_at FROM tasks WHERE kind = 1 AND state = 2
		UNION ALL
		(SELECT done, measured_done, measured_at, advanced_at FROM tasks WHERE kind = 1 AND state = 3 ORDER BY ended_at DESC LIMIT 100)
	) AS t
	WHERE measured_done > 0 AND done > measured_done AND measured_at < advanced_at
)
SELECT coalesce(labels / (SELECT sum(date_part('epoch', upper(r) - lower(r))) FROM unnest(busy) AS r), 0) FROM recent

-- name: initialized
UPDATE post_data SET sampled_at = clock_timestamp() WHERE node_id = $1

-- name: take_init
-- Assigns task $2 unless another worker was faster, and places its data on disk $3, which is then the only one for it.
-- It also returns the directory that the data had on that disk.
WITH next AS (
	SELECT t.id, t.state = 2 AS lost, CASE WHEN s.disk = $3 THEN s.dir ELSE '' END AS dir
	FROM tasks AS t LEFT JOIN post_data AS s USING (node_id)
	WHERE t.id = $2 AND coalesce(s.disk, $3) = $3
		AND (t.state = 1 OR t.state = 2 AND t.heartbeat < clock_timestamp() - $4::bigint * interval '1 millisecond')
	FOR UPDATE OF t
), taken AS (
	UPDATE tasks AS t SET state = 2, worker = $1, attempts = t.attempts + 1, heartbeat = clock_timestamp(), error = '',
		taken_at = clock_timestamp(), advanced_at = clock_timestamp(), measured_done = 0, registration = $5
	FROM next WHERE t.id = next.id
	RETURNING t.attempts, t.node_id, t.input, t.units, next.lost, next.dir
), placed AS (
	INSERT INTO post_data AS s (node_id, disk, units) SELECT node_id, $3, units FROM taken
	ON CONFLICT (node_id) DO UPDATE SET disk = excluded.disk, units = excluded.units, dir = '' WHERE s.disk IS NULL
)
SELECT attempts, node_id, input, lost, dir FROM taken
