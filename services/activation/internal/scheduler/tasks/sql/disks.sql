-- name: identities_of_announcement
-- The identities $2 that a worker has found, and the identities that had data at its place $1. New identities get a
-- row, so that they can be locked.
WITH added AS (
	INSERT INTO post_data (node_id)
	SELECT DISTINCT unnest($2::bytea[]) AS node_id
	ORDER BY node_id
	ON CONFLICT DO NOTHING
)
SELECT unnest($2::bytea[])
UNION
SELECT node_id FROM disks AS d JOIN post_data AS data ON data.disk = d.name WHERE d.place = $1
UNION
SELECT node_id FROM disks AS d JOIN copies AS c ON (c.disk, c.place) = (d.name, d.place) WHERE d.place = $1

-- name: unmount_other_disks
-- A place has one disk at a time, so other disks are no longer mounted there. But any worker can name any place. A
-- disk therefore stays while its own worker still reports, and the result says whether there is such a disk.
WITH others AS (
	SELECT d.name, d.worker <> @worker AND EXISTS (
		SELECT FROM workers AS w
		WHERE w.name = d.worker
			AND w.seen > clock.clock_timestamp() - interval '12 s') AS still_served
	FROM disks AS d
	WHERE d.place = @place
		AND d.name <> @disk
		AND d.present
), unmounted AS (
	UPDATE disks
	SET present = false
	WHERE place = @place
		AND name IN (SELECT name FROM others WHERE NOT still_served)
)
SELECT EXISTS (SELECT FROM others WHERE still_served)

-- name: resample_returned_disk
-- Anything may have happened to a disk while it was unavailable. Known wrong labels are repaired first.
UPDATE copies
SET sampled_at = '-infinity', verified_at = NULL
WHERE wrong = '{}'
	AND (disk, place) = (
		SELECT name, place
		FROM disks
		WHERE name = $1
			AND place = $2
			AND (NOT present OR status->>'error' <> ''))

-- name: store_disk
-- The new status keeps the mark of store_scan.
INSERT INTO disks AS d (name, place, worker, present, status)
VALUES (@disk, @place, @worker, @disk <> '', @status::jsonb)
ON CONFLICT (name, place) DO UPDATE
SET present = excluded.present, worker = excluded.worker, seen = clock.clock_timestamp(),
	status = excluded.status || jsonb_strip_nulls(jsonb_build_object('listed', d.status->'listed'))

-- name: store_scan
-- Marks that the disk's copies are listed. Its capacity is the room that the worker reports, plus the copies that the
-- worker has subtracted from that room.
UPDATE disks
SET status = status || '{"listed": true}',
	capacity = least(1e18, @room::bigint + @unit_bytes::bigint * (
		SELECT coalesce(sum(greatest(units, growing)), 0)
		FROM copies
		WHERE disk = @disk
			AND place = @place
			AND node_id <> ALL (coalesce(@pending::bytea[], '{}'))))
WHERE name = @disk
	AND place = @place

-- name: count_awaiting_other_disk
-- Counts the identities that wait for another disk than $1 at the place $2.
SELECT count(*)
FROM post_data AS data
JOIN disks AS d ON d.name = data.disk
WHERE d.place = $2
	AND d.name <> $1
	AND NOT data.reinitialize
	AND (d.present OR NOT data.complete)
	AND d.name NOT IN (SELECT disk FROM drains)

-- name: forget_disks
-- Forgets the disks that disk $1 has replaced at the place $2, and the disks that were not announced for a day.
DELETE FROM disks AS d
WHERE (place = $2 AND name <> $1 AND NOT present OR seen < clock.clock_timestamp() - interval '1 day')
	-- A disk stays while an identity expects its data there.
	AND NOT EXISTS (SELECT FROM post_data WHERE disk = d.name AND place IN (d.place, ''))
	-- Unless it is drained, it also stays while it has a better copy than the used copy.
	AND (name IN (SELECT disk FROM drains) OR NOT EXISTS (
		SELECT FROM copies AS c
		JOIN copies AS in_use ON in_use.node_id = c.node_id AND in_use.used
		WHERE (c.disk, c.place) = (d.name, d.place)
			AND c.complete
			AND in_use.complete
			AND (c.preferred AND c.disk <> in_use.disk OR c.bytes > in_use.bytes)))

-- name: drain
-- The labels of disk $1 are given up only for copies that are verified from now on. So the other copies of its
-- identities $2 are sampled again.
WITH begun AS (
	INSERT INTO drains (disk, units)
	SELECT $1::text, coalesce(sum(units), 0)
	FROM post_data
	WHERE disk = $1
	ON CONFLICT DO NOTHING
	RETURNING disk
)
UPDATE copies
SET sampled_at = '-infinity'
WHERE EXISTS (SELECT FROM begun)
	AND node_id = ANY ($2::bytea[])
	AND disk <> $1
	AND failure = ''

-- name: cancel_drain
-- The identities $2 that have already left disk $1 prefer their new copies, so that they do not move back.
WITH ended AS (
	DELETE FROM drains WHERE disk = $1 RETURNING disk
), moved AS (
	SELECT node_id
	FROM copies
	WHERE node_id = ANY ($2::bytea[])
		AND used
		AND disk <> $1
		AND verified_at IS NOT NULL
)
UPDATE copies
SET preferred = used
WHERE EXISTS (SELECT FROM ended)
	AND node_id IN (SELECT node_id FROM moved)
