-- name: connect
INSERT INTO post_services AS p (node_id, holder, connection, seen, commitment, units, labels_per_unit, nonce)
VALUES ($1, $2, $3, clock.clock_timestamp(), $4, $5, $6, $7)
ON CONFLICT (node_id) DO UPDATE SET holder = excluded.holder, connection = excluded.connection, seen = excluded.seen,
	commitment = excluded.commitment, units = excluded.units, labels_per_unit = excluded.labels_per_unit, nonce = excluded.nonce, proved = false
WHERE p.seen <= clock.clock_timestamp() - $8::bigint * interval '1 millisecond' OR p.holder = $2

-- name: disconnect
DELETE FROM post_services WHERE node_id = $1 AND holder = $2 AND connection = $3

-- name: report_worker
-- A restarted worker has a new name, and replaces the lost one of its place.
WITH gone AS (
	DELETE FROM workers
	WHERE CASE WHEN name = $1 THEN $3::boolean
		WHEN report->>'place' = $2::jsonb->>'place' THEN seen < clock.clock_timestamp() - interval '12 s'
		ELSE seen < clock.clock_timestamp() - interval '1 day' END
), stopped AS (
	UPDATE disks SET seen = clock.clock_timestamp() WHERE $3 AND worker = $1
)
INSERT INTO workers (name, report) SELECT $1, $2 WHERE NOT $3
ON CONFLICT (name) DO UPDATE SET report = excluded.report, seen = excluded.seen
