-- name: init_candidates
-- The initializations that a worker may take. A new farm has thousands that are alike, so only the oldest of each
-- group is returned.
WITH candidates AS (
	SELECT t.id, t.units, t.dir, t.phase, t.done, t.source_disk,
		t.source_disk <> '' AND EXISTS (
			SELECT FROM copies AS source
			JOIN disks AS d ON (d.name, d.place) = (source.disk, source.place)
			WHERE (source.node_id, source.disk, source.dir) = (t.node_id, t.source_disk, t.source_dir)
				AND source.complete
				AND source.units >= t.units
				AND d.present
				AND coalesce(d.status->>'error', '') = '') AS has_full_source,
		coalesce(t.target_disk, '') AS target_disk,
		coalesce(t.target_place, '') AS target_place,
		coalesce(options.placement, '') AS placement,
		coalesce(schedule.option, '') AS schedule,
		coalesce(data.disk, '') AS disk,
		CASE WHEN data.disk IS NULL THEN '' ELSE data.place END AS place,
		coalesce(data.units, 0) AS data_units,
		coalesce(data.units * data.labels_per_unit, 0) AS data_labels,
		data.complete IS TRUE AS complete,
		data.finished IS TRUE AS finished,
		data.reinitialize IS TRUE AND data.commitment IS NOT NULL AS is_recovery,
		move.is_leaving,
		coalesce(data.move_to, '') AS move_to,
		CASE WHEN NOT move.is_leaving THEN '{}' ELSE ARRAY(
			SELECT DISTINCT split_part(trial.target_place, ':', 1)
			FROM tasks AS trial
			WHERE trial.kind = 'PostProve'
				AND trial.node_id = t.node_id
				AND trial.state = 'failed'
				AND trial.target_disk IS NOT NULL) END AS avoid,
		-- A task that completes a replica needs no more free space, because the replica counts with its full size.
		CASE WHEN t.target_dir NOT IN (data.dir, '') THEN t.units
			ELSE coalesce(greatest(data.units, data.growing), 0) END AS reserved
	FROM tasks AS t
	LEFT JOIN post_data AS data USING (node_id)
	LEFT JOIN identity_options AS options USING (node_id)
	LEFT JOIN identity_schedules AS schedule USING (node_id)
	LEFT JOIN drains AS drain ON drain.disk = data.disk
	CROSS JOIN LATERAL (
		SELECT drain.disk IS NOT NULL OR data.disk IS NOT NULL AND data.move_to <> '' AS is_leaving
	) AS move
	WHERE t.kind = 'PostInit'
		AND t.not_before <= clock.clock_timestamp()
		AND t.deadline > clock.clock_timestamp()
		AND (t.state = 'waiting' OR t.state = 'running'
			AND t.heartbeat < clock.clock_timestamp() - @timeout_ms::bigint * interval '1 millisecond')
		-- Data that leaves its disk needs a source, or the confirmation to compute. Other data must be new or on the
		-- worker's disks, and must not be missing or damaged: a request to initialize it again clears the reason.
		AND CASE WHEN move.is_leaving THEN t.source_disk <> '' OR data.may_compute
			ELSE (data.disk IS NULL OR coalesce(t.target_disk, data.disk) = ANY (@disks::text[]))
				AND coalesce(data.unavailable_reason, '') = '' END
		-- Complete data waits for its open proof. A move waits only for a proof that really runs, because the proof may
		-- be waiting for the move.
		AND CASE WHEN data.complete IS NOT TRUE THEN true ELSE NOT EXISTS (
			SELECT FROM tasks AS proof
			WHERE proof.kind = 'PostProve'
				AND proof.node_id = data.node_id
				AND proof.state IN ('waiting', 'running')
				AND proof.target_disk IS NULL
				AND (NOT move.is_leaving
					OR proof.heartbeat > clock.clock_timestamp() - interval '1 min'
					OR (proof.worker, proof.id) IN (SELECT * FROM held_within(milliseconds => 60000)))) END
		-- After an invalid result, other workers have a minute to take the task.
		AND (t.suspect IS NULL
			OR t.suspect <> @worker AND t.suspect <> ALL (@disks)
			OR t.suspected_at < clock.clock_timestamp() - interval '1 min')
)
SELECT min(id) AS id, units, dir, phase, done, target_disk, target_place, placement, schedule, disk, place,
	source_disk, has_full_source,
	data_units, data_labels, complete, finished, is_recovery, is_leaving, move_to, avoid, reserved
FROM candidates
GROUP BY units, dir, phase, done, target_disk, target_place, placement, schedule, disk, place,
	source_disk, has_full_source,
	data_units, data_labels, complete, finished, is_recovery, is_leaving, move_to, avoid, reserved

-- name: running_inits
SELECT worker, registration, units, done, source_disk
FROM tasks
WHERE kind = 'PostInit'
	AND state = 'running'
	AND heartbeat >= clock.clock_timestamp() - $1::bigint * interval '1 millisecond'

-- name: inits_of_worker
-- The least urgent initialization comes first.
SELECT t.id, t.units, data.units AS data_units, data.complete, data.finished, coalesce(data.disk, '') AS disk
FROM tasks AS t
JOIN post_data AS data USING (node_id)
WHERE t.kind = 'PostInit'
	AND t.state = 'running'
	AND t.worker = $1
ORDER BY t.registration DESC, t.id DESC

-- name: select_if_assigned
WITH chosen AS (
	SELECT id, error
	FROM tasks
	WHERE id = @id
		AND worker = @worker
	FOR UPDATE
)

-- name: lock_free_init
-- Returns no row if another worker was faster, or if the task has ended.
SELECT t.node_id, t.units,
	coalesce(t.target_disk, '') AS target_disk,
	coalesce(t.target_place, '') AS target_place,
	coalesce(t.target_dir, '') AS target_dir,
	coalesce(data.disk, '') AS home_disk,
	coalesce(data.dir, '') AS home_dir,
	coalesce(data.move_to, '') <> '' OR EXISTS (SELECT FROM drains WHERE disk = data.disk) AS is_leaving
FROM tasks AS t
LEFT JOIN post_data AS data USING (node_id)
WHERE t.id = $1
	AND (t.state = 'waiting' OR t.state = 'running'
		AND t.heartbeat < clock.clock_timestamp() - $2::bigint * interval '1 millisecond')
FOR UPDATE OF t

-- name: set_init_target
UPDATE tasks
SET target_disk = @disk, target_place = @place, target_dir = @dir, registration = @registration
WHERE id = @id

-- name: select_with_target
WITH chosen AS (
	SELECT id, state = 'running' AS worker_lost, target_disk AS disk, target_place AS place, target_dir AS dir
	FROM tasks
	WHERE id = @id
)

-- name: owe_proof
-- A worker owes a proof for data that is new to it. This runs before place_new_data.
INSERT INTO post_data AS data (node_id, placed_on)
VALUES (@node_id, @worker)
ON CONFLICT (node_id) DO UPDATE
SET placed_on = CASE WHEN data.disk IS NULL OR split_part(data.place, ':', 1) <> @worker THEN @worker ELSE '' END
WHERE data.placed_on <> @worker

-- name: owed_proofs
-- Returns a worker once for each proof that it owes. An identity that does not work asks for no proof.
SELECT placed_on
FROM post_data AS data
WHERE placed_on <> ''
	AND NOT EXISTS (SELECT FROM steps WHERE node_id = data.node_id AND step = 'stopped')
	AND NOT EXISTS (SELECT FROM signing_records WHERE node_id = data.node_id AND stopped)

-- name: place_new_data
-- Data that has a disk stays there, also during a move.
INSERT INTO post_data AS data (node_id, disk, place, units)
VALUES (@node_id, @disk, @place, @units)
ON CONFLICT (node_id) DO UPDATE
SET disk = excluded.disk, place = excluded.place, dir = '', units = excluded.units, growing = 0
WHERE data.disk IS NULL

-- name: reserve_growth
-- It changes nothing unless the task writes to the used copy.
UPDATE post_data
SET place = @place,
	growing = CASE WHEN @units > greatest(units, growing) THEN @units ELSE growing END
WHERE node_id = @node_id
	AND disk = @disk
	AND place IN (@place, '')
	AND dir IN (@dir, '')
