-- name: unsettled
-- All other identities have one healthy copy of the requested size, or wait for their only copy.
SELECT node_id
FROM activation.copies
WHERE NOT used OR failure <> '' OR flaw <> ''
UNION
SELECT node_id
FROM activation.post_data AS s
LEFT JOIN activation.identity_options AS o USING (node_id)
WHERE s.disk IN (SELECT disk FROM activation.drains)
	OR s.move_to <> ''
	OR o.shrink
	OR s.complete AND s.growing > 0
	OR s.complete AND s.units <> coalesce(nullif(o.units, 0), greatest(s.default_units, s.full_units, s.units))
UNION
SELECT node_id
FROM activation.tasks AS t
JOIN activation.post_data AS s USING (node_id)
WHERE t.state IN ('waiting', 'running')
	AND (t.target_disk IS NOT NULL OR t.kind = 'PostInit' AND s.complete)
UNION
SELECT node_id FROM activation.verifications
UNION
SELECT c.node_id
FROM activation.drains
JOIN activation.disks AS d ON d.name = drains.disk
JOIN activation.copies AS c ON c.borrowed <> '' AND d.status->>'file_system' = ANY (string_to_array(c.borrowed, ' '))

-- name: keyless
-- Without a running activation, it is not known which keys the node has.
SELECT DISTINCT node_id FROM activation.copies
WHERE node_id IN (SELECT node_id FROM activation.signing_records WHERE stopped)
	OR EXISTS (SELECT FROM activation.live_members()) AND node_id NOT IN (
	SELECT substring(m.ids FROM i FOR 32)
	FROM (SELECT identities || ''::bytea AS ids FROM activation.live_members() OFFSET 0) AS m,
		generate_series(1, length(m.ids), 32) AS i)

-- name: on_disk
SELECT node_id FROM activation.copies WHERE disk = $1
UNION
SELECT node_id FROM activation.post_data WHERE disk = $1
UNION
SELECT c.node_id
FROM activation.disks AS d
JOIN activation.copies AS c ON c.borrowed <> '' AND d.status->>'file_system' = ANY (string_to_array(c.borrowed, ' '))
WHERE d.name = $1

-- name: datasets
-- The signing record of a generated key has the time $2 until its reason changes.
SELECT node_id,
	coalesce(s.disk, '') AS disk,
	CASE WHEN s.disk IS NULL THEN '' ELSE s.place END AS place,
	CASE WHEN s.disk IS NULL THEN '' ELSE s.dir END AS dir,
	s.commitment,
	coalesce(s.units, 0) AS units,
	coalesce(s.growing, 0) AS growing,
	coalesce(s.nonce, 0) AS nonce,
	s.complete IS TRUE AS complete,
	s.finished IS TRUE AS finished,
	s.reinitialize IS TRUE AS reinitialize,
	coalesce(s.unavailable_reason, '') AS unavailable_reason,
	coalesce(s.full_units, 0) AS full_units,
	coalesce(s.default_units, 0) AS default_units,
	coalesce(
		(SELECT commitment
			FROM activation.atxs_of(n.node_id)
			WHERE commitment IS NOT NULL
			ORDER BY publish_epoch DESC, seq DESC
			LIMIT 1),
		(SELECT commitment FROM activation.initial_posts WHERE node_id = n.node_id)) AS bound,
	coalesce((SELECT effective_units FROM activation.atxs_of(n.node_id) ORDER BY publish_epoch DESC LIMIT 1), 0)
		AS atx_units,
	coalesce(o.units, 0) AS requested_units,
	o.shrink IS TRUE AS shrink,
	coalesce(o.deletable, 0) AS deletable,
	p.step IS NOT NULL AS has_worked,
	(p.step = 'stopped') IS TRUE AS is_stopped,
	coalesce(r.reason, 'no_history') AS signing,
	EXISTS (
		SELECT FROM activation.tasks
		WHERE kind = 'PostProve'
			AND node_id = n.node_id
			AND state = 'running'
			AND target_disk IS NULL
			AND (heartbeat > clock.clock_timestamp() - interval '1 min' OR (worker, id) IN (
				SELECT worker, unnest(tasks)
				FROM activation.held_proofs
				WHERE heartbeat > clock.now() - interval '1 min'))) AS proving,
	EXISTS (
		SELECT FROM activation.tasks
		WHERE kind = 'PostProve'
			AND node_id = n.node_id
			AND state IN ('waiting', 'running')
			AND target_disk IS NULL) AS proof_open,
	CASE WHEN p.step = 'waiting_for_poet' AND p.until > 0 THEN to_timestamp(p.until / 1e9) END AS next_proof,
	coalesce(s.move_to, '') AS move_to,
	coalesce(s.moved_to, '') AS moved_to,
	s.may_compute IS TRUE AS may_compute,
	coalesce(s.placed_on, '') AS placed_on,
	(r.since = $2) IS TRUE AND EXISTS (SELECT FROM activation.initializations WHERE node_id = n.node_id) AS began_here,
	coalesce(v.unused_copy, 0) AS unused_copy,
	coalesce(v.used_copy, 0) AS used_copy,
	v.hide_task IS NOT NULL AS hides,
	v.hide_attempt IS NOT NULL AS has_hidden,
	coalesce(v.stage_task, 0) AS stage_task,
	awaited.open < num_nonnulls(v.hide_task, v.stage_task) AS task_ended,
	coalesce(awaited.failure, '') AS task_failure
FROM (SELECT DISTINCT unnest($1::bytea[])) AS n (node_id)
LEFT JOIN activation.post_data AS s USING (node_id)
LEFT JOIN activation.identity_options AS o USING (node_id)
LEFT JOIN activation.steps AS p USING (node_id)
LEFT JOIN activation.signing_records AS r USING (node_id)
LEFT JOIN activation.verifications AS v USING (node_id)
CROSS JOIN LATERAL (
	SELECT count(*) FILTER (WHERE state IN ('waiting', 'running')) AS open,
		max(error) FILTER (WHERE state = 'failed') AS failure
	FROM activation.tasks
	WHERE id IN (v.hide_task, v.stage_task)
) AS awaited
ORDER BY node_id

-- name: copies
SELECT node_id, id, disk, place, dir, commitment, units, growing, nonce, complete, invalid, flaw, bytes, extent, origin,
	verified_at, sampled_at = '-infinity' AS due, failure, wrong, unprovable, preferred, used, has_proved,
	string_to_array(borrowed, ' ') AS borrowed, deletable, coalesce(spare_for, 0) AS spare_for, suspects,
	left_out, coalesce(compared_with, 0) AS compared_with, obstacle, obstacle_at, adopted
FROM activation.copies
WHERE node_id = ANY ($1::bytea[])
ORDER BY id

-- name: copy_tasks
-- The tasks that a plan controls: all initializations and repairs, and the proofs and checks of a certain copy.
SELECT node_id, id, kind, units, source_disk, source_dir, deletable, done, ended_at,
	coalesce(target_disk, '') AS target_disk,
	coalesce(target_place, '') AS target_place,
	coalesce(target_dir, '') AS target_dir,
	state = 'running' AND heartbeat > clock.clock_timestamp() - interval '1 min' AS running,
	state = 'failed' AS failed
FROM activation.tasks
WHERE kind IN ('PostInit', 'PostRepair', 'PostProve', 'PostCheck')
	AND node_id = ANY ($1::bytea[])
	AND state <> 'completed'
	AND (kind IN ('PostInit', 'PostRepair') OR target_disk IS NOT NULL)
