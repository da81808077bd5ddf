-- name: select_for_worker
-- The most urgent tasks that a worker can do. This is decided in SQL, so that many workers can take from thousands of
-- tasks at once without waiting for each other.
WITH chosen AS (
	SELECT t.id, t.state = 'running' AS worker_lost, copy.disk, copy.place, copy.dir
	FROM tasks AS t
	LEFT JOIN post_data AS data ON data.node_id = t.node_id AND t.kind <> 'K2Pow'
	CROSS JOIN LATERAL (
		SELECT coalesce(t.target_disk, data.disk, '') AS disk,
			coalesce(t.target_place, data.place, '') AS place,
			coalesce(t.target_dir, data.dir, '') AS dir
	) AS copy
	WHERE t.kind = ANY (@kinds::text[])
		AND t.kind <> 'PostInit' -- see package placement
		AND (t.kind <> 'K2Pow' OR t.requested_by = @server)
		AND t.not_before <= clock.clock_timestamp()
		AND t.deadline > clock.clock_timestamp()
		-- The task waits, or its worker is lost. It stays with a lost worker until another worker takes it, because a
		-- proof that took days must not be dropped when the queue is unavailable for a while.
		AND (t.state = 'waiting' OR t.state = 'running'
			AND t.heartbeat < clock.clock_timestamp() - @timeout_ms::bigint * interval '1 millisecond')
		AND (t.state = 'waiting' OR (t.worker, t.id) NOT IN (SELECT * FROM held_within(@timeout_ms)))
		-- After an invalid result, other workers and disks have a minute to take the task.
		AND (t.suspect IS NULL
			OR t.suspect NOT IN (@worker, copy.disk)
			OR t.suspected_at < clock.clock_timestamp() - interval '1 min')
		-- The worker has the task's copy.
		AND (t.kind = 'K2Pow'
			OR copy.disk = ANY (@disks::text[]) AND (copy.place = '' OR starts_with(copy.place, @place_prefix)))
		-- A device has one check of an operator at a time. Samples have a key.
		AND NOT (t.kind = 'PostCheck' AND t.key = '' AND copy.disk = ANY (coalesce(@checking::text[], '{}')))
		-- A proof needs complete data. A post-service that has proved before gets the first half of the time.
		-- Neither holds for a trial proof, which has a copy of its own.
		AND CASE WHEN t.kind <> 'PostProve' OR t.target_disk IS NOT NULL THEN true ELSE data.complete AND NOT EXISTS (
			SELECT FROM renewed_post_services() AS service
			WHERE service.node_id = t.node_id
				AND service.proved
				AND service.seen > clock.clock_timestamp() - @timeout_ms::bigint * interval '1 millisecond'
				AND CASE WHEN t.deadline = 'infinity' THEN true
					ELSE clock.clock_timestamp() < t.created_at + (t.deadline - t.created_at) / 2 END) END
	ORDER BY t.deadline, t.id
	LIMIT @limit
	FOR UPDATE OF t SKIP LOCKED
)

-- name: select_for_post_services
-- The proofs of some identities that have no complete data on a disk of the node.
WITH chosen AS (
	SELECT t.id, t.state = 'running' AS worker_lost
	FROM tasks AS t
	WHERE t.kind = 'PostProve'
		AND t.node_id = ANY (@node_ids::bytea[])
		AND t.target_disk IS NULL
		AND t.not_before <= clock.clock_timestamp()
		AND t.deadline > clock.clock_timestamp()
		AND (t.state = 'waiting' OR t.state = 'running'
			AND t.heartbeat < clock.clock_timestamp() - @timeout_ms::bigint * interval '1 millisecond')
		AND (t.state = 'waiting' OR (t.worker, t.id) NOT IN (SELECT * FROM held_within(@timeout_ms)))
		AND NOT EXISTS (SELECT FROM post_data WHERE node_id = t.node_id AND complete)
	ORDER BY t.deadline, t.id
	FOR UPDATE OF t SKIP LOCKED
)

-- name: open_proofs
-- The proofs of some identities that also have complete data on a disk of the node, in the form of take_remote.
SELECT t.id, 0 AS attempts, t.kind, t.node_id, t.input, false AS worker_lost,
	nullif(t.deadline, 'infinity') AS deadline, clock.clock_timestamp() AS now
FROM tasks AS t
JOIN post_data AS data ON data.node_id = t.node_id AND data.complete
WHERE t.kind = 'PostProve'
	AND t.node_id = ANY ($1::bytea[])
	AND t.state IN ('waiting', 'running')
	AND t.target_disk IS NULL
	AND t.deadline > clock.clock_timestamp()

-- name: heartbeat
-- Renews a worker's tasks, and returns the ids that are not assigned to it. Most proofs of a gap wait for their disk.
-- To save writes, one row of held_proofs renews all proofs that have not advanced.
-- OFFSET 0 and the cast of the state make the planner find each task by its id. At the start of a gap it believes that
-- no task runs, and would compare each running task with each heartbeat.
WITH sent AS (
	SELECT *
	FROM unnest(@ids::bigint[], @attempts::integer[], @done::bigint[], @total::bigint[]) AS h (id, attempt, done, total)
), assigned AS (
	SELECT sent.*, t.kind = 'PostProve' AND t.done = sent.done AND t.total = sent.total AND t.error = '' AS held
	FROM sent
	CROSS JOIN LATERAL (
		SELECT kind, state, worker, attempts, deadline, done, total, error FROM tasks WHERE id = sent.id OFFSET 0
	) AS t
	WHERE t.worker = @worker
		AND t.attempts = sent.attempt
		AND t.state = 'running'
		AND t.deadline > clock.clock_timestamp()
), renewed AS (
	UPDATE tasks AS t
	SET heartbeat = clock.clock_timestamp(), done = a.done, total = a.total,
		advanced_at = CASE WHEN a.done = t.done THEN t.advanced_at ELSE clock.now() END,
		-- The error of the last attempt ends with progress, or when this attempt has outlasted the usual timeouts.
		(error, error_class) = (
			SELECT CASE WHEN has_ended THEN '' ELSE t.error END, CASE WHEN has_ended THEN '' ELSE t.error_class END
			FROM (SELECT a.done > t.done OR t.taken_at < clock.now() - interval '1 min' AS has_ended) AS fault),
		-- The speed is measured from the first progress of an attempt, or of a new pass over the data.
		measured_at = CASE WHEN t.measured_done = 0 OR a.done < t.done THEN clock.now() ELSE t.measured_at END,
		measured_done = CASE WHEN t.measured_done = 0 OR a.done < t.done THEN a.done ELSE t.measured_done END
	FROM assigned AS a
	WHERE t.id = a.id
		AND NOT a.held
		AND t.worker = @worker
		AND t.attempts = a.attempt
		AND t.state::text = 'running'
), held AS (
	INSERT INTO held_proofs (worker, tasks, heartbeat)
	SELECT @worker, array_agg(DISTINCT id), clock.clock_timestamp()
	FROM assigned
	WHERE held
	HAVING count(*) > 0
	ON CONFLICT (worker) DO UPDATE SET tasks = excluded.tasks, heartbeat = excluded.heartbeat
)
SELECT id
FROM sent
WHERE (id, attempt) NOT IN (SELECT id, attempt FROM assigned)

-- name: select_with_target
WITH chosen AS (
	SELECT id, state = 'running' AS worker_lost, target_disk AS disk, target_place AS place, target_dir AS dir
	FROM tasks
	WHERE id = @id
)
