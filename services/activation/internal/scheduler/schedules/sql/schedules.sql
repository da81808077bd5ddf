-- name: lock
-- Locks the row without writing a new version of it.
INSERT INTO locks VALUES ('schedules') ON CONFLICT (name) DO UPDATE SET name = excluded.name WHERE false

-- name: identities
-- Selects the identities that smesh, and the identities $1, which may have no step yet. Data counts once it is complete.
-- The device of a post-service is not known. Disks of one storage worker on the same physical device share its reader.
WITH devices AS (
	SELECT DISTINCT ON (name) name AS disk, worker, worker || ':' || nullif(status ->> 'device', '') AS device
	FROM disks ORDER BY name, present DESC, seen DESC
)
SELECT node_id, CASE WHEN p.node_id IS NULL AND d.complete THEN coalesce(device, d.disk) ELSE '' END AS device,
	coalesce(p.units, CASE WHEN d.complete THEN d.units END, i.units, 0) AS units,
	coalesce(d.disk, '') AS disk, coalesce(worker, '') AS worker
FROM (
	SELECT node_id FROM steps EXCEPT SELECT node_id FROM signing_records WHERE stopped
	UNION SELECT unnest($1::bytea[])
) AS n
LEFT JOIN post_data AS d USING (node_id)
LEFT JOIN devices USING (disk)
LEFT JOIN post_services AS p USING (node_id)
LEFT JOIN initial_posts AS i USING (node_id)
ORDER BY node_id

-- name: save
INSERT INTO identity_schedules AS s (node_id, option, assigned, changed)
SELECT *, (
	SELECT greatest((extract(epoch FROM clock.clock_timestamp()) * 1e6)::bigint, max(changed) + 1)
	FROM identity_schedules
)
FROM unnest($1::bytea[], $2::text[], $3::text[])
ON CONFLICT (node_id) DO UPDATE SET option = excluded.option, assigned = excluded.assigned, changed = excluded.changed

-- name: changed_after
SELECT node_id, changed FROM identity_schedules WHERE changed > $1
