-- name: placed_inits
-- The initializations that are placed on a worker's disks, and wait for nothing else. A new farm has thousands that are
-- alike, so only the oldest of each group is returned.
WITH candidates AS (
	SELECT t.id, t.units, t.phase, t.done, t.source_disk, p.disk AS placed_disk, p.place AS placed_place,
		t.source_disk <> '' AND EXISTS (
			SELECT FROM copies AS source
			JOIN disks AS d ON (d.name, d.place) = (source.disk, source.place)
			WHERE (source.node_id, source.disk, source.dir) = (t.node_id, t.source_disk, t.source_dir)
				AND source.complete
				AND source.units >= t.units
				AND d.present
				AND coalesce(d.status->>'error', '') = '') AS has_full_source,
		coalesce(t.target_disk, '') AS target_disk,
		coalesce(data.disk, '') AS disk,
		CASE WHEN data.disk IS NULL THEN '' ELSE data.place END AS place,
		coalesce(data.units, 0) AS data_units,
		coalesce(data.units * data.labels_per_unit, 0) AS data_labels,
		data.complete IS TRUE AS complete,
		data.finished IS TRUE AS finished,
		move.is_leaving
	FROM placements AS p
	JOIN tasks AS t ON t.id = p.task
	LEFT JOIN post_data AS data USING (node_id)
	LEFT JOIN drains AS drain ON drain.disk = data.disk
	CROSS JOIN LATERAL (
		SELECT drain.disk IS NOT NULL OR data.disk IS NOT NULL AND data.move_to <> '' AS is_leaving
	) AS move
	WHERE p.disk = ANY (@disks::text[])
		AND starts_with(p.place, @place_prefix)
		AND p.obstacle = ''
		AND t.not_before <= clock.clock_timestamp()
		AND t.deadline > clock.clock_timestamp()
		AND (t.state = 'waiting' OR t.state = 'running'
			AND t.heartbeat < clock.clock_timestamp() - @timeout_ms::bigint * interval '1 millisecond')
		-- Data that stays on its disk must not be missing or damaged: a request to initialize it again clears the reason.
		AND (move.is_leaving OR coalesce(data.unavailable_reason, '') = '')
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
SELECT min(id) AS id, units, phase, done, placed_disk, placed_place, target_disk, disk, place,
	source_disk, has_full_source, data_units, data_labels, complete, finished, is_leaving
FROM candidates
GROUP BY units, phase, done, placed_disk, placed_place, target_disk, disk, place,
	source_disk, has_full_source, data_units, data_labels, complete, finished, is_leaving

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
SELECT true
FROM tasks
WHERE id = $1
	AND (state = 'waiting' OR state = 'running'
		AND heartbeat < clock.clock_timestamp() - $2::bigint * interval '1 millisecond')
FOR UPDATE

-- name: lock_free_space
-- Locks the disk $1, and the disks that share its free space.
SELECT FROM disks
WHERE name = $1
	OR status->>'file_system' IN (SELECT status->>'file_system' FROM disks WHERE name = $1)
ORDER BY name, place
FOR NO KEY UPDATE

-- name: set_init_target
UPDATE tasks
SET target_disk = @disk, target_place = @place, target_dir = @dir, registration = @registration
WHERE id = @id

-- name: owe_proof
-- A worker owes a proof for data that is new to it. This runs before place_new_data.
INSERT INTO post_data AS data (node_id, placed_on)
VALUES (@node_id, @worker)
ON CONFLICT (node_id) DO UPDATE
SET placed_on = CASE WHEN data.disk IS NULL OR split_part(data.place, ':', 1) <> @worker THEN @worker ELSE '' END
WHERE data.placed_on <> @worker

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
