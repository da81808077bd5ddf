-- name: begun
SELECT disk IS NOT NULL, EXISTS (SELECT FROM disks WHERE name = s.disk) AND NOT EXISTS (SELECT FROM disks WHERE name = s.disk AND present)
FROM post_data AS s WHERE node_id = $1

-- name: damaged_data
-- Data on the disk that cannot be used. Data that was never complete is in progress, not
-- damaged, as long as its metadata can be read ($4).
UPDATE post_data AS s SET complete = false, trouble = d.reason
FROM unnest($2::bytea[], $3::text[]) AS d (node_id, reason)
WHERE s.node_id = d.node_id AND s.disk = $1 AND NOT s.reinitialize
	AND (s.finished OR s.commitment IS NOT NULL AND NOT s.node_id = ANY ($4::bytea[]))
	AND NOT EXISTS (SELECT FROM tasks AS t WHERE t.kind = 1 AND t.node_id = s.node_id AND t.state = 2
		AND t.heartbeat > clock_timestamp() - interval '1 min')

-- name: deleted
-- Deletes the progress that depends on deleted data: an initial PoST proof has its size.
-- Progress on an earlier ATX is retained. Deleting data allows to initialize it again.
WITH gone AS (
	UPDATE post_data SET disk = NULL, commitment = NULL, units = 0, complete = false, nonce = NULL, finished = false, trouble = '', reinitialize = true
	WHERE node_id = $1
), first AS (
	DELETE FROM challenges WHERE node_id = $1 AND previous IS NULL RETURNING node_id
), registered AS (
	DELETE FROM registrations WHERE node_id IN (SELECT node_id FROM first)
), proved AS (
	DELETE FROM niposts WHERE node_id IN (SELECT node_id FROM first)
), initial AS (
	DELETE FROM initial_posts WHERE node_id = $1
)
DELETE FROM initializations WHERE node_id = $1

-- name: info
-- Data of a post-service that proved, else of a disk, else what a post-service claims.
SELECT commitment, units, labels_per_unit, nonce, rank <> 2, rank = 3
FROM (
	SELECT commitment, units, labels_per_unit, nonce, CASE WHEN proved THEN 1 ELSE 3 END AS rank FROM post_services
	WHERE node_id = $1 AND seen > clock_timestamp() - $2::bigint * interval '1 millisecond'
	UNION ALL
	SELECT commitment, units, labels_per_unit, nonce, 2 FROM post_data WHERE node_id = $1 AND complete
) AS known
ORDER BY rank LIMIT 1

-- name: lost_here
-- Identities whose data was at a place that has another disk now, or none.
SELECT count(*) FROM post_data AS s WHERE NOT s.reinitialize AND s.disk IN (SELECT name FROM disks WHERE place = $1 AND NOT present)
	AND NOT s.complete

-- name: missing_data
-- Marks data that disk $1 does not have any more, or whose disk is not mounted where it was.
-- Data in progress is not changed. Where no label was written, any disk may be used.
WITH gone AS (
	SELECT s.node_id, s.disk <> $1 AS unmounted,
		s.finished OR s.commitment IS NOT NULL OR EXISTS (
			SELECT FROM tasks AS t WHERE t.kind = 1 AND t.node_id = s.node_id AND t.done > 0) AS begun
	FROM post_data AS s
	WHERE (s.disk = $1 AND NOT s.node_id = ANY ($2::bytea[])
			OR s.disk <> $1 AND EXISTS (SELECT FROM disks AS d WHERE d.name = s.disk)
				AND NOT EXISTS (SELECT FROM disks AS d WHERE d.name = s.disk AND d.present))
		AND NOT s.reinitialize
		AND NOT EXISTS (SELECT FROM tasks AS t WHERE t.kind = 1 AND t.node_id = s.node_id AND t.state = 2
		AND t.heartbeat > clock_timestamp() - interval '1 min')
)
UPDATE post_data AS s SET complete = false, disk = CASE WHEN gone.begun THEN s.disk END,
	trouble = CASE WHEN NOT gone.begun THEN '' WHEN gone.unmounted THEN $3 ELSE $4 END
FROM gone WHERE s.node_id = gone.node_id
	AND (s.complete OR NOT gone.begun OR s.trouble <> CASE WHEN gone.unmounted THEN $3 ELSE $4 END)

-- name: put_data
-- Complete data replaces data that is missing on another disk.
WITH announced AS (
	SELECT * FROM unnest($2::bytea[], $3::bytea[], $4::bigint[], $5::bigint[], $6::bigint[], $7::boolean[])
		AS w (node_id, commitment, units, labels_per_unit, nonce, complete)
), put AS (
	INSERT INTO post_data AS s (node_id, disk, commitment, units, labels_per_unit, nonce, complete, finished)
	SELECT node_id, $1, commitment, units, labels_per_unit, nonce, complete, complete FROM announced
	ON CONFLICT (node_id) DO UPDATE SET disk = excluded.disk, commitment = excluded.commitment, units = excluded.units,
		labels_per_unit = excluded.labels_per_unit, nonce = excluded.nonce, complete = excluded.complete,
		finished = s.finished OR excluded.complete, trouble = '', reinitialize = s.reinitialize AND NOT excluded.complete
	WHERE coalesce(s.disk, $1) = $1 OR excluded.complete AND s.trouble <> ''
	RETURNING node_id
)
SELECT node_id FROM announced WHERE node_id NOT IN (SELECT node_id FROM put)

-- name: reinitialize
-- Requests to initialize missing data again, with the commitment and the size that it had.
-- If its disk is not mounted, any disk may be used.
WITH requested AS (
	INSERT INTO post_data AS s (node_id, reinitialize)
	SELECT $1, true WHERE NOT EXISTS (SELECT FROM steps WHERE node_id = $1 AND remote)
		OR EXISTS (SELECT FROM post_data WHERE node_id = $1 AND commitment IS NOT NULL)
	ON CONFLICT (node_id) DO UPDATE SET reinitialize = true, trouble = '', disk = CASE
		WHEN EXISTS (SELECT FROM disks AS d WHERE d.name = s.disk)
			AND NOT EXISTS (SELECT FROM disks AS d WHERE d.name = s.disk AND d.present) THEN NULL
		ELSE s.disk END
	WHERE NOT s.complete
	RETURNING node_id, commitment, units
), begun AS (
	INSERT INTO initializations AS i (node_id, commitment, units)
	SELECT node_id, commitment, units FROM requested WHERE commitment IS NOT NULL AND units > 0
	ON CONFLICT (node_id) DO UPDATE SET commitment = excluded.commitment, units = excluded.units, complete = false
)
SELECT coalesce(commitment, ''), units FROM requested

-- name: report_data
UPDATE post_data AS s SET reported = trouble WHERE reported <> trouble
	AND NOT EXISTS (SELECT FROM retired AS r WHERE r.node_id = s.node_id)
RETURNING node_id, trouble, coalesce(commitment, '\x0000000000000000000000000000000000000000000000000000000000000000')

-- name: see_disk
-- A place has one disk at a time: others are not mounted there any more.
WITH absent AS (
	UPDATE disks SET present = false WHERE place = $2 AND name <> $1 AND present
)
INSERT INTO disks AS s (name, place) SELECT $1, $2 WHERE $1 <> ''
ON CONFLICT (name, place) DO UPDATE SET present = true WHERE NOT s.present

-- name: unavailable
-- Exported identities, and those without a key on this node, need no data.
SELECT count(*)::float8 FROM post_data AS s WHERE trouble <> ''
	AND EXISTS (SELECT FROM members AS m WHERE position(s.node_id IN m.identities) > 0)
	AND NOT EXISTS (SELECT FROM retired AS r WHERE r.node_id = s.node_id)
