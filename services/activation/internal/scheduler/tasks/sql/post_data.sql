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
	UPDATE post_data SET disk = NULL, commitment = NULL, units = 0, complete = false, nonce = NULL, finished = false, trouble = '', reinitialize = true,
		proved_by = NULL, dir = '', growing = 0, moving_to = NULL
	WHERE node_id = $1
), first AS (
	DELETE FROM challenges WHERE node_id = $1 AND previous IS NULL RETURNING node_id
), registered AS (
	DELETE FROM registrations WHERE node_id IN (SELECT node_id FROM first)
), proved AS (
	DELETE FROM niposts WHERE node_id IN (SELECT node_id FROM first)
), initial AS (
	DELETE FROM initial_posts WHERE node_id = $1
), rehearsal AS (
	DELETE FROM tasks WHERE kind = 8 AND node_id = $1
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
SELECT count(*) FROM post_data AS s JOIN disks AS d ON d.name = s.disk
WHERE d.place = $1 AND d.name <> $2 AND NOT s.reinitialize AND (d.present OR NOT s.complete)
	AND d.name NOT IN (SELECT disk FROM drains)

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

-- name: proved_by
UPDATE post_data SET proved_by = disk WHERE node_id = $1 AND disk = $2

-- name: put_data
-- Only a proof shows that a disk has what it announces. So complete data replaces that of another disk only if that
-- was never complete, is missing, has returned an invalid proof, or has no running worker. The disk that proved last
-- always gets its data back, and others need the same commitment and size. Tasks that run on the other disk are
-- requeued. Data that is back or has moved is sampled soon. A drained disk yields to any complete copy, except
-- during a proof, and loses its claim as the disk that proved last. It does not get data back only because a worker
-- seems to be gone: after a restart, disks are announced in any order.
WITH announced AS (
	SELECT * FROM unnest($2::bytea[], $3::bytea[], $4::bigint[], $5::bigint[], $6::bigint[], $7::boolean[], $8::text[], $9::bigint[])
		AS w (node_id, commitment, units, labels_per_unit, nonce, complete, dir, growing)
), put AS (
	INSERT INTO post_data AS s (node_id, disk, commitment, units, labels_per_unit, nonce, complete, finished, dir, growing)
	SELECT node_id, $1, commitment, units, labels_per_unit, nonce, complete, complete, dir, growing FROM announced
	ON CONFLICT (node_id) DO UPDATE SET disk = excluded.disk, commitment = excluded.commitment, units = excluded.units,
		labels_per_unit = excluded.labels_per_unit, nonce = excluded.nonce, complete = excluded.complete,
		finished = s.finished OR excluded.complete, trouble = '', reinitialize = s.reinitialize AND NOT excluded.complete,
		dir = excluded.dir, sampled_at = CASE WHEN s.trouble = '' AND s.disk = $1 THEN s.sampled_at ELSE '-infinity' END,
		growing = excluded.growing, moving_to = CASE WHEN s.disk = $1 THEN s.moving_to END,
		proved_by = CASE WHEN s.disk = $1 OR s.disk NOT IN (SELECT disk FROM drains) THEN s.proved_by END
	WHERE (coalesce(s.disk, $1) = $1 OR excluded.complete AND (NOT s.finished OR s.trouble <> '' OR s.proved_by = $1 OR EXISTS (
			SELECT FROM tasks AS t WHERE t.kind = 2 AND t.node_id = s.node_id AND t.state IN (1, 2) AND t.suspect = s.disk)
		OR (NOT s.complete OR s.commitment = excluded.commitment) AND NOT EXISTS (SELECT FROM disks AS d JOIN workers AS w ON w.name = d.worker
			WHERE d.name = s.disk AND d.present AND w.seen > clock_timestamp() - interval '12 s')
			AND NOT EXISTS (SELECT FROM disks AS a JOIN disks AS b USING (worker) WHERE a.name = $1 AND b.name = s.disk AND b.present)
			AND ($1 NOT IN (SELECT disk FROM drains) OR s.disk IN (SELECT disk FROM drains))))
		AND (coalesce(s.proved_by, $1) = $1 OR (excluded.commitment, excluded.units) = (s.commitment, s.units))
		OR excluded.complete AND s.disk IN (SELECT disk FROM drains) AND $1 NOT IN (SELECT disk FROM drains)
			AND excluded.commitment = s.commitment AND excluded.units >= s.units
			AND NOT EXISTS (SELECT FROM tasks AS t WHERE t.kind = 2 AND t.node_id = s.node_id AND t.state = 2)
	RETURNING node_id
), requeued AS (
	UPDATE tasks AS t SET state = 1, worker = NULL, heartbeat = NULL
	FROM put JOIN post_data AS was USING (node_id)
	WHERE was.disk <> $1 AND t.kind <> 3 AND t.node_id = put.node_id AND t.state = 2
)
SELECT node_id FROM announced WHERE node_id NOT IN (SELECT node_id FROM put)

-- name: rebind_data
-- Gives data that is gone (its trouble begins with $2 or $3) the commitment of the identity's ATXs.
-- It returns that commitment if a disk still has labels with another one.
WITH wrong AS (
	SELECT s.node_id, a.commitment, starts_with(s.trouble, $2) OR starts_with(s.trouble, $3) AS gone
	FROM post_data AS s, LATERAL (
		SELECT commitment FROM atxs_of($1) WHERE commitment IS NOT NULL ORDER BY publish_epoch DESC, seq DESC LIMIT 1
	) AS a
	WHERE s.node_id = $1 AND s.commitment <> a.commitment
), rebound AS (
	UPDATE post_data AS s SET commitment = wrong.commitment, nonce = NULL FROM wrong WHERE s.node_id = wrong.node_id AND gone
), proof AS (
	DELETE FROM initial_posts AS i USING wrong WHERE i.node_id = wrong.node_id AND i.commitment <> wrong.commitment AND gone
)
SELECT (SELECT commitment FROM wrong WHERE NOT gone)

-- name: reinitialize
-- Requests to initialize missing data again, with the commitment and the size that it had.
-- If no running worker can use its disk, any disk may be used.
WITH requested AS (
	INSERT INTO post_data AS s (node_id, reinitialize)
	SELECT $1, true WHERE NOT EXISTS (SELECT FROM steps WHERE node_id = $1 AND remote)
		OR EXISTS (SELECT FROM post_data WHERE node_id = $1 AND commitment IS NOT NULL)
	ON CONFLICT (node_id) DO UPDATE SET reinitialize = true, trouble = '', proved_by = NULL, disk = CASE
		WHEN EXISTS (SELECT FROM disks AS d JOIN workers AS w ON w.name = d.worker
			WHERE d.name = s.disk AND d.present AND coalesce(d.status->>'error', '') = ''
				AND w.seen > clock_timestamp() - interval '12 s') THEN s.disk END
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
	AND NOT EXISTS (SELECT FROM signing_records AS r WHERE r.stopped AND r.node_id = s.node_id)
RETURNING node_id, trouble, coalesce(commitment, '\x0000000000000000000000000000000000000000000000000000000000000000')

-- name: see_disk
-- A place has one disk at a time: others are not mounted there any more. Any worker can name any place, so this does
-- not apply to a disk whose own worker still reports. It returns whether there is such a disk.
WITH others AS (
	SELECT d.name, d.worker <> $3 AND EXISTS (
		SELECT FROM workers AS w WHERE w.name = d.worker AND w.seen > clock_timestamp() - interval '12 s') AS served
	FROM disks AS d WHERE d.place = $2 AND d.name <> $1 AND d.present
), absent AS (
	UPDATE disks SET present = false WHERE place = $2 AND name IN (SELECT name FROM others WHERE NOT served)
), seen AS (
	INSERT INTO disks (name, place, worker, present, status) VALUES ($1, $2, $3, $1 <> '', $4)
	ON CONFLICT (name, place) DO UPDATE SET present = $1 <> '', worker = $3, status = $4, seen = clock_timestamp()
)
SELECT EXISTS (SELECT FROM others WHERE served)

-- name: settle_disk
-- The capacity of a disk is its room $3 and the size of the data $4 that this room allows for; $5 is the size of a unit.
-- Disks without data are forgotten when they are replaced, or were not announced for a day.
WITH unused AS (
	DELETE FROM disks AS d
	WHERE (place = $2 AND name <> $1 AND NOT present OR seen < clock_timestamp() - interval '1 day')
		AND NOT EXISTS (SELECT FROM post_data WHERE disk = d.name)
)
UPDATE disks SET capacity = least(1e18, $3::bigint + $5::bigint * (
	SELECT coalesce(sum(greatest(units, growing)), 0) FROM post_data WHERE disk = $1 AND node_id = ANY ($4::bytea[])))
WHERE name = $1 AND place = $2

-- name: unavailable
-- Exported identities, and those without a key on this node, need no data.
SELECT count(*)::float8 FROM post_data AS s WHERE trouble <> ''
	AND EXISTS (SELECT FROM members AS m WHERE position(s.node_id IN m.identities) > 0)
	AND NOT EXISTS (SELECT FROM signing_records AS r WHERE r.stopped AND r.node_id = s.node_id)

-- name: verified
-- The VRF nonces that are stored for a disk.
SELECT node_id, commitment, units, labels_per_unit, nonce FROM post_data WHERE disk = $1 AND complete
