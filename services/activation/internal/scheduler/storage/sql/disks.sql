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

-- name: lock_unchanged_disk
-- Returns a row if the disk is the only one of its place, and differs from its last scan at most in its free space and
-- its last read.
SELECT true
FROM disks
WHERE (name, place, worker) = (@disk, @place, @worker)
	AND present
	AND status - '{size,free,free_for_data,last_read}'::text[]
		= (@status::jsonb - '{size,free,free_for_data,last_read}'::text[]) || '{"listed": true}'
	AND NOT EXISTS (SELECT FROM disks WHERE place = @place AND name <> @disk)
FOR NO KEY UPDATE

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

-- name: reverify_returned_disk
-- For the same reason, no verification of one of its copies counts any more, and none without one of them.
WITH returned AS (
	SELECT c.id
	FROM disks AS d
	JOIN copies AS c ON (c.disk, c.place) = (d.name, d.place)
	WHERE d.name = $1
		AND d.place = $2
		AND (NOT d.present OR d.status->>'error' <> '')
)
UPDATE copies
SET spare_for = NULL, compared_with = NULL
WHERE (spare_for IS NOT NULL OR compared_with IS NOT NULL)
	AND (id IN (SELECT id FROM returned)
		OR spare_for IN (SELECT id FROM returned)
		OR compared_with IN (SELECT id FROM returned))

-- name: store_disk
-- The new status keeps the mark of store_scan. It also keeps the description and the last read of a drive that no
-- longer answers.
INSERT INTO disks AS d (name, place, worker, present, status)
VALUES (@disk, @place, @worker, @disk <> '', @status::jsonb)
ON CONFLICT (name, place) DO UPDATE
SET present = excluded.present, worker = excluded.worker, seen = clock.clock_timestamp(),
	status = jsonb_strip_nulls(jsonb_build_object(
			'listed', d.status->'listed', 'drives', d.status->'drives', 'last_read', d.status->'last_read'))
		|| excluded.status

-- name: store_scan
-- Marks that the disk's copies are listed. Its capacity is the free space that the worker reports, plus the copies that
-- the worker has subtracted from that free space.
UPDATE disks
SET status = status || '{"listed": true}',
	capacity = least(1e18, @free_for_data::bigint + @unit_bytes::bigint * (
		SELECT coalesce(sum(greatest(units, growing)), 0)
		FROM copies
		WHERE disk = @disk
			AND place = @place
			AND node_id <> ALL (coalesce(@pending::bytea[], '{}')))),
	stored = least(1e15, (
		SELECT coalesce(sum(least(bytes, @unit_bytes::numeric * greatest(units, growing))), 0)
		FROM copies
		WHERE disk = @disk
			AND place = @place))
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

-- name: outdated_disks
-- The disks that disk $1 has replaced at the place $2, and the disks that were not announced for a day.
SELECT name, place, seen
FROM disks AS d
WHERE (place = $2 AND name <> $1 AND NOT present OR seen < clock.clock_timestamp() - interval '1 day')
	-- A disk stays while an identity of the node expects its data there.
	AND NOT EXISTS (SELECT FROM post_data WHERE disk = d.name AND place IN (d.place, '') AND is_known_identity(node_id))
	-- A drained disk stays for a day, and until all its copies are spare.
	AND (name NOT IN (SELECT disk FROM drains) OR seen < clock.clock_timestamp() - interval '1 day' AND NOT EXISTS (
		SELECT FROM copies
		WHERE (disk, place) = (d.name, d.place)
			AND bytes > 0
			AND spare_for IS NULL))
	-- Unless it is drained, it also stays while it has a better copy than the used copy.
	AND (name IN (SELECT disk FROM drains) OR NOT EXISTS (
		SELECT FROM copies AS c
		JOIN copies AS in_use ON in_use.node_id = c.node_id AND in_use.used
		WHERE (c.disk, c.place) = (d.name, d.place)
			AND c.complete
			AND in_use.complete
			AND (c.preferred AND c.disk <> in_use.disk
				OR c.bytes > in_use.bytes
				OR c.adopted AND NOT in_use.adopted)))
ORDER BY name, place

-- name: forget_outdated_disk
-- The disk stays if it was announced again after the time $3.
DELETE FROM disks
WHERE name = $1
	AND place = $2
	AND seen <= $3

-- name: begin_drain
-- The labels of a disk are given up only for copies that are verified from now on. So the other copies of its
-- identities are sampled again, and its own copies are no longer spare.
WITH begun AS (
	INSERT INTO drains (disk, units)
	SELECT $1::text, coalesce(sum(units), 0)
	FROM post_data
	WHERE disk = $1
	ON CONFLICT DO NOTHING
	RETURNING disk
)
UPDATE copies
SET spare_for = NULL, compared_with = NULL,
	sampled_at = CASE WHEN disk <> $1 AND failure = '' THEN '-infinity' ELSE sampled_at END
WHERE EXISTS (SELECT FROM begun)
	AND node_id = ANY ($2::bytea[])

-- name: inherit_drain
-- Two names are of one disk if they have the very same files. A successor in the same bay has at most copies of them.
UPDATE drains
SET disk = @disk
WHERE disk = @surrogate
	AND NOT EXISTS (SELECT FROM drains WHERE disk = @disk)
	AND EXISTS (
		SELECT FROM copies AS former
		JOIN copies AS found USING (node_id, place, dir, stamp, origin)
		WHERE former.disk = @surrogate
			AND found.disk = @disk
			AND place = @place)

-- name: set_drain_options
UPDATE drains
SET destination = @destination, rate = @rate, keep_device = @keep_device
WHERE disk = @disk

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

-- name: worker_usage
-- What a storage worker has in the inventory, beside the rows that its announcement replaces. Counting copies is
-- expensive, so those counts are 0 unless a limit could be reached: the disk gains copies, or has one without a key.
WITH other_disks AS (
	SELECT name, place, worker, present
	FROM disks
	WHERE starts_with(place, @place_prefix)
		AND (name, place) <> (@disk, @place)
), other_copies AS NOT MATERIALIZED (
	SELECT node_id FROM copies WHERE starts_with(place, @place_prefix) AND (disk, place) <> (@disk, @place)
	UNION ALL
	SELECT node_id FROM copies WHERE (disk, place) = (@disk, @place) AND node_id = ANY (@pending::bytea[])
)
SELECT EXISTS (SELECT FROM disks WHERE (name, place) = (@disk, @place)) AS has_disk,
	EXISTS (
		SELECT FROM other_disks AS d
		JOIN workers AS w ON w.name = d.worker
		WHERE d.worker <> @worker
			AND d.present
			AND w.seen > clock.clock_timestamp() - interval '12 s') AS name_in_use,
	(SELECT count(*) FROM other_disks) AS disks,
	(SELECT count(*) FROM other_copies
		WHERE @has_keyless::boolean OR @announced::bigint > (
			SELECT count(*) FROM copies
			WHERE (disk, place) = (@disk, @place) AND node_id <> ALL (coalesce(@pending::bytea[], '{}')))) AS copies,
	(SELECT count(*)
		FROM (
			SELECT node_id FROM other_copies AS c
			WHERE NOT EXISTS (SELECT FROM signing_records AS r WHERE r.node_id = c.node_id)
			OFFSET 0) AS unsigned -- OFFSET makes this cheap test come first
		WHERE @has_keyless::boolean AND NOT is_known_identity(node_id)) AS keyless,
	(SELECT count(*) FROM disks) AS all_disks,
	(SELECT count(*) FROM copies WHERE @has_keyless::boolean AND (disk, place) <> (@disk, @place)) AS all_copies

-- name: known_identities
SELECT id FROM unnest($1::bytea[]) AS id WHERE is_known_identity(id)

-- name: forget_unknown_identities
-- Of the identities $1, those that only a worker had named are forgotten with their last copy.
DELETE FROM post_data AS data
WHERE node_id = ANY ($1::bytea[])
	AND NOT EXISTS (SELECT FROM copies WHERE node_id = data.node_id)
	AND NOT is_known_identity(node_id)

-- name: identities_without_disk
SELECT node_id
FROM post_data
WHERE disk IS NOT NULL
	AND disk NOT IN (SELECT name FROM disks)

-- name: forget_disk
WITH ended_drain AS (
	DELETE FROM drains
	WHERE disk = $1
		AND NOT EXISTS (SELECT FROM disks WHERE name = $1 AND place <> $2)
)
DELETE FROM disks
WHERE place = $2
	AND name IN ($1, '')

-- name: forget_empty_place
DELETE FROM disks WHERE name = '' AND place = $1

-- name: unneeded_disks_of_worker
-- The disks of the places with a prefix on which no identity of the node has its data.
SELECT name AS disk, place
FROM disks AS d
WHERE starts_with(place, $1)
	AND NOT EXISTS (SELECT FROM post_data WHERE disk = d.name AND place IN (d.place, '') AND is_known_identity(node_id))

-- name: identities_of_worker
-- The identities that have a copy at the places with a prefix.
SELECT DISTINCT node_id FROM copies WHERE starts_with(place, $1)
