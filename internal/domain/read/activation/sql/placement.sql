-- name: all_open_inits
-- Continued by init_requests.
WITH chosen AS (
	SELECT * FROM activation.tasks WHERE kind = 'PostInit' AND state IN ('waiting', 'running')
)

-- name: open_init
-- Continued by init_requests.
WITH chosen AS (
	SELECT * FROM activation.tasks WHERE id = $1 AND kind = 'PostInit' AND state IN ('waiting', 'running')
)

-- name: init_requests
SELECT t.id, t.node_id, t.units, t.dir, t.source_disk, t.returned_by,
	coalesce(t.target_disk, '') AS target_disk,
	coalesce(t.target_place, '') AS target_place,
	coalesce(t.target_dir, '') AS target_dir,
	coalesce(options.placement, '') AS placement,
	coalesce(schedule.option, '') AS schedule,
	coalesce(data.disk, '') AS disk,
	CASE WHEN data.disk IS NULL THEN '' ELSE data.place END AS place,
	CASE WHEN data.disk IS NULL THEN '' ELSE data.dir END AS data_dir,
	coalesce(data.units, 0) AS data_units,
	data.complete IS TRUE AS complete,
	data.finished IS TRUE AS finished,
	data.reinitialize IS TRUE AND data.commitment IS NOT NULL AS is_recovery,
	coalesce(data.move_to, '') AS move_to,
	coalesce(data.placed_on, '') AS placed_on,
	CASE WHEN NOT move.is_leaving THEN '{}' ELSE ARRAY(
		SELECT DISTINCT split_part(trial.target_place, ':', 1)
		FROM activation.tasks AS trial
		WHERE trial.kind = 'PostProve'
			AND trial.node_id = t.node_id
			AND trial.state = 'failed'
			AND trial.target_disk IS NOT NULL) END AS avoid,
	-- A task that completes a replica needs no more free space, because the replica counts with its full size.
	CASE WHEN t.target_dir NOT IN (data.dir, '') THEN t.units
		ELSE coalesce(greatest(data.units, data.growing), 0) END AS reserved
FROM chosen AS t
LEFT JOIN activation.post_data AS data USING (node_id)
LEFT JOIN activation.identity_options AS options USING (node_id)
LEFT JOIN activation.identity_schedules AS schedule USING (node_id)
LEFT JOIN activation.drains AS drain ON drain.disk = data.disk
CROSS JOIN LATERAL (
	SELECT drain.disk IS NOT NULL OR data.disk IS NOT NULL AND data.move_to <> '' AS is_leaving
) AS move
-- Data that leaves its disk needs a source, or the confirmation to compute. Other data must not be missing or damaged:
-- a request to initialize it again clears the reason.
WHERE CASE WHEN move.is_leaving THEN t.source_disk <> '' OR data.may_compute
	ELSE coalesce(data.unavailable_reason, '') = '' OR t.state = 'running' END
ORDER BY t.id

-- name: owed_proofs
-- An identity that does not work asks for no proof.
SELECT placed_on, count(*)
FROM activation.post_data AS data
WHERE placed_on <> ''
	AND NOT EXISTS (SELECT FROM activation.steps WHERE node_id = data.node_id AND step = 'stopped')
	AND NOT EXISTS (SELECT FROM activation.signing_records WHERE node_id = data.node_id AND stopped)
GROUP BY placed_on

-- name: provers
-- The disks from which the identities are going to prove. An identity that leaves its disk counts where its new copy
-- is.
WITH located AS (
	SELECT node_id, disk FROM activation.post_data WHERE disk IS NOT NULL
	UNION
	SELECT node_id, disk FROM activation.copies WHERE NOT used
)
SELECT node_id, located.disk,
	greatest(data.units, data.growing) AS units,
	coalesce(schedule.option, '') AS option,
	coalesce(schedule.assigned, '') AS assigned,
	coalesce(schedule.last_challenge, '{}') AS last_challenge
FROM located
JOIN activation.post_data AS data USING (node_id)
LEFT JOIN activation.identity_schedules AS schedule USING (node_id)
LEFT JOIN activation.drains AS drain ON drain.disk = data.disk
CROSS JOIN LATERAL (SELECT drain.disk IS NOT NULL OR data.move_to <> '' AS is_leaving) AS move
WHERE CASE WHEN move.is_leaving THEN located.disk <> data.disk ELSE located.disk = data.disk END
	AND NOT EXISTS (SELECT FROM activation.signing_records WHERE node_id = data.node_id AND stopped)
ORDER BY node_id
