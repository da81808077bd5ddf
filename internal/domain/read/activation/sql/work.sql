-- name: data_of
-- A connected post-service takes precedence over the data on a disk. Post-services without a recent heartbeat are not
-- connected.
SELECT coalesce(p.units, CASE WHEN s.complete THEN s.units END, i.units, s.units, 0) AS units,
	p.units IS NOT NULL OR i.complete IS TRUE OR s.complete IS TRUE AS complete,
	coalesce(t.attempts, 0) > 0 AS begun,
	coalesce(t.done, 0) AS labels,
	coalesce(t.state = 'cancelled', false) AS stopped,
	CASE WHEN t.state = 'failed' THEN t.error ELSE '' END AS error,
	coalesce(t.input, '') AS input,
	CASE WHEN p.node_id IS NULL THEN coalesce(s.unavailable_reason, '') ELSE '' END AS unavailable_reason
FROM (SELECT $1::bytea AS node_id) AS n
LEFT JOIN activation.initializations i USING (node_id)
LEFT JOIN activation.post_data s USING (node_id)
LEFT JOIN activation.renewed_post_services() p ON p.node_id = n.node_id AND p.seen > clock.clock_timestamp() - interval '12 s'
LEFT JOIN activation.tasks t ON t.kind = 'PostInit' AND t.node_id = n.node_id
WHERE i.node_id IS NOT NULL OR p.node_id IS NOT NULL OR s.complete OR s.unavailable_reason <> ''

-- name: disks_by_name
-- Continued by disks. It also selects the disks that share their free space with these.
WITH chosen AS (
	SELECT *, true AS requested
	FROM activation.disks
	WHERE name = ANY ($1::text[])
		OR status->>'file_system' IN (SELECT status->>'file_system' FROM activation.disks WHERE name = ANY ($1))
), data AS (
	SELECT * FROM activation.post_data WHERE disk = ANY (ARRAY(SELECT name FROM chosen))
),

-- name: disks_in_use
-- Continued by disks.
WITH chosen AS NOT MATERIALIZED (
	SELECT *, false AS requested FROM activation.disks
), data AS (
	SELECT * FROM activation.post_data
),

-- name: disks
-- A disk that was not requested by name is returned if it has data or a running worker. Disks that have proved come
-- first, so that a worker cannot displace them by inventing disks.
data_by_place AS (
	SELECT disk, place, count(*) AS identities, sum(greatest(units, growing)) AS units, max(full_units) > 0 AS proved
	FROM data
	GROUP BY disk, place
), placed AS (
	SELECT d.name, d.place, sum(identities) AS identities, sum(units) AS units, bool_or(proved) AS proved
	FROM activation.disks AS d
	JOIN data_by_place AS s ON s.disk = d.name AND s.place IN (d.place, '')
	GROUP BY d.name, d.place
), unused AS (
	SELECT disk AS name, place, sum(greatest(units, growing)) AS units, least(1e18, sum(bytes)) AS bytes
	FROM activation.copies
	WHERE NOT used
	GROUP BY disk, place
)
SELECT d.name, d.worker, d.present, d.status, d.capacity, d.stored,
	split_part(d.place, ':', 1) AS place_worker,
	substr(d.place, length(split_part(d.place, ':', 1)) + 2) AS place_disk,
	greatest(d.seen, w.seen) AS seen,
	d.status ? 'listed' AS listed,
	coalesce(placed.identities, 0)::bigint AS identities,
	coalesce(placed.units, 0)::bigint AS units,
	coalesce(unused.units, 0)::bigint AS unused_units,
	coalesce(unused.bytes, 0)::bigint AS unused_bytes,
	drain.disk IS NOT NULL AS draining,
	coalesce(drain.units, 0) AS drain_units,
	coalesce(drain.destination, '') AS drain_to,
	drain.keep_device IS TRUE AS keeps_device,
	greatest(d.seen, w.seen) > clock.now() - interval '12 s' AS served,
	split_part(d.place, ':', 1) IN (
		SELECT coalesce(report->>'place', '') FROM activation.workers WHERE seen > clock.now() - interval '12 s'
	) AS worker_runs
FROM chosen AS d
LEFT JOIN unused USING (name, place)
LEFT JOIN placed USING (name, place)
LEFT JOIN activation.workers AS w ON w.name = d.worker
LEFT JOIN activation.drains AS drain ON drain.disk = d.name
WHERE d.requested
	OR placed.identities > 0
	OR unused.units IS NOT NULL
	OR (d.present OR d.name = '') AND greatest(d.seen, w.seen) > clock.now() - interval '12 s'
ORDER BY placed.proved DESC NULLS LAST
LIMIT 10000

-- name: tasks_of
-- Continued by tasks.
WITH chosen AS (
	SELECT t.* FROM unnest($2::text[]) AS k (kind),
	LATERAL (SELECT * FROM activation.tasks WHERE kind = k.kind AND node_id = $1 ORDER BY created_at DESC LIMIT 4) AS t
)

-- name: tasks_recent
-- Continued by tasks.
WITH chosen AS (
	SELECT * FROM activation.tasks WHERE state IN ('waiting', 'running')
	UNION ALL
	(SELECT * FROM activation.tasks WHERE state IN ('completed', 'failed', 'cancelled') ORDER BY ended_at DESC LIMIT 10)
)

-- name: commitment
SELECT coalesce(s.commitment, p.commitment, i.commitment)
FROM (SELECT $1::bytea AS node_id) AS n
LEFT JOIN activation.post_data AS s USING (node_id)
LEFT JOIN activation.post_services AS p USING (node_id)
LEFT JOIN activation.initializations AS i USING (node_id)

-- name: tasks
SELECT t.id, t.kind, t.state, t.done, t.total, t.error, t.error_class,
	t.node_id AS node,
	coalesce(t.worker, '') AS worker,
	coalesce(CASE WHEN t.kind <> 'PostInit' THEN t.target_disk END, s.disk, '') AS disk,
	coalesce(nullif(t.target_disk, s.disk), '') AS moving_to,
	coalesce(nullif(t.units, 0), nullif(s.units, 0), i.units, 0) AS units,
	coalesce(p.disk, '') AS placed_disk,
	coalesce(p.place, '') AS placed_place,
	coalesce(p.units, 0) AS placed_units,
	coalesce(p.obstacle, '') AS obstacle,
	s.reinitialize IS TRUE AND s.commitment IS NOT NULL AS is_recovery,
	coalesce(s.move_to, '') AS move_to,
	t.source_disk <> '' AS has_source,
	s.may_compute IS TRUE AS may_compute,
	CASE WHEN t.state = 'running' AND t.advanced_at > t.measured_at AND t.measured_done > 0
		THEN (t.done - t.measured_done) / date_part('epoch', t.heartbeat - t.measured_at)
		ELSE 0
	END AS per_second,
	t.created_at AS created,
	nullif(t.deadline, 'infinity') AS deadline,
	greatest(t.heartbeat, h.heartbeat) AS heartbeat,
	t.advanced_at AS advanced,
	t.ended_at AS ended,
	t.not_before > clock.now() AS delayed
FROM chosen AS t
LEFT JOIN activation.post_data AS s USING (node_id)
LEFT JOIN activation.initializations AS i USING (node_id)
LEFT JOIN activation.placements AS p ON p.task = t.id AND t.state IN ('waiting', 'running')
LEFT JOIN (SELECT worker, unnest(tasks) AS id, heartbeat FROM activation.held_proofs) AS h
	ON h.worker = t.worker AND h.id = t.id
ORDER BY t.ended_at DESC, t.deadline, t.id

-- name: workers
SELECT report, seen FROM activation.workers ORDER BY report->>'place', name LIMIT 1000

-- name: stopped_workers
SELECT DISTINCT ON (worker) stopped, seen
FROM activation.disks
WHERE stopped->>'name' = worker
ORDER BY worker, seen DESC
LIMIT 1000

-- name: enrollments
SELECT coalesce(jsonb_object_agg(name, entry), '{}') FROM activation.enrollments

-- name: now
SELECT clock.clock_timestamp()
