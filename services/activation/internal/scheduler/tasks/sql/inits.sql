-- name: displace_init
-- Requeues the least urgent initialization of worker $1 that has class 2 in init_candidates.
UPDATE tasks SET state = 'waiting', worker = NULL, heartbeat = NULL
WHERE state = 'running' AND worker = $1 AND id = (
	SELECT t.id FROM tasks AS t JOIN post_data AS s USING (node_id)
	WHERE t.kind = 'PostInit' AND t.state = 'running' AND t.worker = $1 AND CASE WHEN s.complete THEN t.units > s.units ELSE NOT s.finished END
	ORDER BY t.registration DESC, t.id DESC LIMIT 1)

-- name: init_candidates
-- The initializations that worker $1 with disks $2 may take, the oldest of each that are alike. Missing or damaged data
-- is initialized again only if an operator requests it, or drains its disk. Complete data waits for its open proof,
-- unless that waits for the data to move.
SELECT min(t.id), coalesce(s.disk, ''), CASE WHEN s.disk IS NULL THEN '' ELSE s.place END, t.units, coalesce(o.placement, ''), t.dir, t.phase,
	CASE WHEN s.disk IS NULL THEN 0 WHEN s.complete AND d.disk IS NULL THEN greatest(t.done, s.units * s.labels_per_unit) ELSE t.done END,
	CASE WHEN t.target_dir NOT IN (s.dir, '') THEN t.units ELSE coalesce(greatest(s.units, s.growing), 0) END,
	coalesce(t.target_disk, ''), coalesce(t.target_place, ''), d.disk IS NOT NULL,
	CASE WHEN s.finished AND NOT s.complete THEN 0 WHEN s.complete AND t.units <= s.units THEN 1 ELSE 2 END
FROM tasks AS t
LEFT JOIN post_data AS s USING (node_id)
LEFT JOIN identity_options AS o USING (node_id)
LEFT JOIN drains AS d ON d.disk = s.disk
WHERE t.kind = 'PostInit'
	AND (t.state = 'waiting' OR t.state = 'running' AND t.heartbeat < clock.clock_timestamp() - $3::bigint * interval '1 millisecond')
	AND t.not_before <= clock.clock_timestamp() AND t.deadline > clock.clock_timestamp()
	AND CASE WHEN d.disk IS NOT NULL THEN t.source_disk <> ''
		ELSE (s.disk IS NULL OR coalesce(t.target_disk, s.disk) = ANY ($2::text[])) AND coalesce(s.unavailable_reason, '') = '' END
	AND CASE WHEN s.complete THEN NOT EXISTS (SELECT FROM tasks WHERE kind = 'PostProve' AND node_id = s.node_id AND state IN ('waiting', 'running')
		AND target_disk IS NULL AND (d.disk IS NULL OR heartbeat > clock.clock_timestamp() - interval '1 min'
			OR (worker, id) IN (SELECT * FROM held_within(60000)))) ELSE true END
	-- After an invalid result, other workers have a minute to take the task.
	AND (t.suspect IS NULL OR t.suspect <> $1 AND t.suspect <> ALL ($2)
		OR t.suspected_at < clock.clock_timestamp() - interval '1 min')
GROUP BY 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13

-- name: init_running
SELECT registration, units, done FROM tasks
WHERE kind = 'PostInit' AND state = 'running' AND heartbeat >= clock.clock_timestamp() - $1::bigint * interval '1 millisecond'

-- name: init_speed
-- The labels a second of all workers together: those of the running and the last initializations, by the time in which
-- any of them advanced.
WITH recent AS (
	SELECT sum(done - measured_done)::float8 AS labels, range_agg(tstzrange(measured_at, advanced_at)) AS busy
	FROM (
		SELECT done, measured_done, measured_at, advanced_at FROM tasks WHERE kind = 'PostInit' AND state = 'running'
		UNION ALL
		(SELECT done, measured_done, measured_at, advanced_at FROM tasks WHERE kind = 'PostInit' AND state = 'completed' ORDER BY ended_at DESC LIMIT 100)
	) AS t
	WHERE measured_done > 0 AND done > measured_done AND measured_at < advanced_at
)
SELECT coalesce(labels / (SELECT sum(date_part('epoch', upper(r) - lower(r))) FROM unnest(busy) AS r), 0) FROM recent

-- name: take_init
-- Assigns task $2 unless another worker was faster or the decision has changed. Its labels go to disk $3 at place $6.
-- New data is placed there. Data of a drained disk stays until its new copy is verified.
WITH next AS (
	SELECT t.id, t.state = 'running' AS lost,
		CASE WHEN (t.target_disk, t.target_place) = ($3, $6) THEN t.target_dir WHEN s.disk = $3 THEN s.dir ELSE '' END AS dir
	FROM tasks AS t LEFT JOIN post_data AS s USING (node_id)
	WHERE t.id = $2 AND coalesce(t.target_disk, $3) = $3 AND coalesce(t.target_place, $6) = $6
		AND (coalesce(t.target_disk, s.disk, $3) = $3 OR s.disk IN (SELECT disk FROM drains))
		AND (t.state = 'waiting'
			OR t.state = 'running' AND t.heartbeat < clock.clock_timestamp() - $4::bigint * interval '1 millisecond')
	FOR UPDATE OF t
), taken AS (
	UPDATE tasks AS t SET state = 'running', worker = $1, attempts = t.attempts + 1, heartbeat = clock.clock_timestamp(),
		error = '', taken_at = clock.clock_timestamp(), advanced_at = clock.clock_timestamp(),
		measured_done = 0, registration = $5,
		target_disk = $3, target_place = $6, target_dir = next.dir
	FROM next WHERE t.id = next.id
	RETURNING t.*, next.lost
), placed AS (
	INSERT INTO post_data AS s (node_id, disk, place, units) SELECT node_id, $3, $6, units FROM taken
	ON CONFLICT (node_id) DO UPDATE SET disk = $3, place = $6,
		units = CASE WHEN s.disk IS NULL THEN excluded.units ELSE s.units END,
		dir = CASE WHEN s.disk IS NULL THEN '' ELSE s.dir END,
		growing = CASE WHEN s.disk IS NULL THEN 0 WHEN excluded.units > greatest(s.units, s.growing) THEN excluded.units ELSE s.growing END
	WHERE s.disk IS NULL OR s.disk = $3 AND s.place IN ($6, '') AND s.dir IN ((SELECT dir FROM next), '')
)
SELECT attempts, node_id, input, lost, target_dir, source_disk, source_dir, deletable FROM taken
