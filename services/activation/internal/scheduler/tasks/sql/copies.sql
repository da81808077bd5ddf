-- name: see_disk
-- A place has one disk at a time: others are not mounted there any more. Any worker can name any place, so this does
-- not apply to a disk whose own worker still reports. It returns whether there is such a disk. $5 is set if the disk
-- could be searched. If it could not before, its copies are sampled again.
WITH others AS (
	SELECT d.name, d.worker <> $3 AND EXISTS (
		SELECT FROM workers AS w
		WHERE w.name = d.worker AND w.seen > clock.clock_timestamp() - interval '12 s') AS served
	FROM disks AS d WHERE d.place = $2 AND d.name <> $1 AND d.present
), absent AS (
	UPDATE disks SET present = false WHERE place = $2 AND name IN (SELECT name FROM others WHERE NOT served)
), returned AS (
	UPDATE copies SET sampled_at = '-infinity', verified_at = NULL WHERE $5 AND wrong = '{}' AND (disk, place) = (
		SELECT name, place FROM disks WHERE name = $1 AND place = $2 AND (NOT present OR status->>'error' <> ''))
), seen AS (
	-- An activation of 0.1.0 replaces the status without storing the copies, and so removes the mark.
	INSERT INTO disks AS d (name, place, worker, present, status)
	VALUES ($1, $2, $3, $1 <> '', $4::jsonb || CASE WHEN $5 THEN '{"listed": true}'::jsonb ELSE '{}' END)
	ON CONFLICT (name, place) DO UPDATE SET present = $1 <> '', worker = $3, seen = clock.clock_timestamp(),
		status = excluded.status || jsonb_strip_nulls(jsonb_build_object('listed', d.status->'listed'))
)
SELECT EXISTS (SELECT FROM others WHERE served)

-- name: concerned
-- The identities that an announcement of place $1 with copies of $2 concerns. Those get a row that can be locked.
WITH added AS (
	INSERT INTO post_data (node_id) SELECT DISTINCT unnest($2::bytea[]) ORDER BY 1 ON CONFLICT DO NOTHING
)
SELECT unnest($2::bytea[])
UNION SELECT node_id FROM disks AS d JOIN post_data AS s ON s.disk = d.name WHERE d.place = $1
UNION SELECT node_id FROM disks AS d JOIN copies AS c ON (c.disk, c.place) = (d.name, d.place) WHERE d.place = $1

-- name: put_copies
-- Stores copies of disk $1 at place $2. Unless $15 is NULL, it deletes the others there, except those of the identities
-- $15. What is known of a copy's labels does not hold for other files, nor does a sample that has begun.
WITH announced AS (
	SELECT DISTINCT ON (node_id, dir) * FROM unnest($3::bytea[], $4::text[], $5::bytea[], $6::bigint[], $7::bigint[], $8::bigint[],
		$9::boolean[], $10::boolean[], $11::text[], $12::bigint[], $13::bigint[], $14::bigint[], $16::bigint[])
		AS a (node_id, dir, commitment, units, growing, nonce, complete, invalid, flaw, bytes, extent, stamp, origin)
), known AS (
	SELECT * FROM copies WHERE disk = $1 AND place = $2 AND ($15::bytea[] IS NOT NULL OR node_id = ANY ($3))
), changed AS (
	SELECT a.*, (a.commitment, a.units, a.complete, a.stamp) = (c.commitment, c.units, c.complete, c.stamp) AS same,
		c.sampled_at, c.verified_at, -- a worker of 0.1.0 reports no stamp
		c.preferred AND c.stamp IN (a.stamp, 0) AND (a.commitment, a.units, a.complete) = (c.commitment, c.units, c.complete) AS preferred
	FROM announced AS a LEFT JOIN known AS c USING (node_id, dir)
	WHERE (a.commitment, a.units, a.growing, a.nonce, a.complete, a.invalid, a.flaw, a.bytes, a.extent, a.stamp, a.origin)
		IS DISTINCT FROM (c.commitment, c.units, c.growing, c.nonce, c.complete, c.invalid, c.flaw, c.bytes, c.extent, c.stamp, c.origin)
), gone AS (
	DELETE FROM copies WHERE id IN (
		SELECT id FROM known WHERE node_id <> ALL ($15) AND (node_id, dir) NOT IN (SELECT node_id, dir FROM announced))
), outdated AS (
	DELETE FROM tasks AS t USING changed AS c, post_data AS s
	WHERE NOT c.same AND t.kind = 'PostCheck' AND t.node_id = c.node_id AND t.key <> '' AND t.state IN ('waiting', 'running') AND s.node_id = c.node_id
		AND (coalesce(t.target_place, s.place), coalesce(t.target_dir, s.dir)) = ($2, c.dir)
)
INSERT INTO copies (disk, place, node_id, dir, commitment, units, growing, nonce, complete, invalid, flaw, bytes, extent, stamp,
	origin, sampled_at, verified_at, preferred)
SELECT $1, $2, node_id, dir, commitment, units, growing, nonce, complete, invalid, flaw, bytes, extent, stamp, origin,
	CASE WHEN same THEN sampled_at ELSE '-infinity' END, CASE WHEN same THEN verified_at END,
	coalesce(preferred, EXISTS ( -- it has proved for release 0.1.0
		SELECT FROM post_data AS s WHERE (s.node_id, s.disk, s.proved_by, s.place, s.dir) = (c.node_id, $1, $1, $2, c.dir) AND s.complete))
FROM changed AS c WHERE EXISTS (SELECT FROM disks WHERE name = $1 AND place = $2)
ON CONFLICT (node_id, disk, place, dir) DO UPDATE SET commitment = excluded.commitment, units = excluded.units,
	growing = excluded.growing, nonce = excluded.nonce, complete = excluded.complete, invalid = excluded.invalid,
	flaw = excluded.flaw, bytes = excluded.bytes, extent = excluded.extent, stamp = excluded.stamp, origin = excluded.origin,
	sampled_at = excluded.sampled_at, verified_at = excluded.verified_at, preferred = excluded.preferred

-- name: capacity
-- That of a disk is its room $3, and the size of the copies that this room allows for. $4 is the size of a unit.
UPDATE disks SET capacity = least(1e18, $3::bigint + $4::bigint * (
	SELECT coalesce(sum(greatest(units, growing)), 0) FROM copies WHERE disk = $1 AND place = $2 AND node_id <> ALL ($5::bytea[])))
WHERE name = $1 AND place = $2

-- name: forget_disks
-- Forgets those that are replaced at place $2 by $1, or were not announced for a day, unless an identity waits for them.
-- It returns how many wait for another disk at that place.
WITH forgotten AS (
	DELETE FROM disks AS d
	WHERE (place = $2 AND name <> $1 AND NOT present OR seen < clock.clock_timestamp() - interval '1 day')
		AND NOT EXISTS (SELECT FROM post_data WHERE disk = d.name AND place IN (d.place, ''))
		AND (name IN (SELECT disk FROM drains) OR NOT EXISTS (
			SELECT FROM copies AS c JOIN copies AS u ON u.node_id = c.node_id AND u.used
			WHERE (c.disk, c.place) = (d.name, d.place) AND u.complete AND c.complete
				AND (c.preferred AND c.disk <> u.disk OR c.bytes > u.bytes)))
)
SELECT count(*) FROM post_data AS s JOIN disks AS d ON d.name = s.disk
WHERE d.place = $2 AND d.name <> $1 AND NOT s.reinitialize AND (d.present OR NOT s.complete)
	AND d.name NOT IN (SELECT disk FROM drains)

-- name: verified
-- The VRF nonces that are stored for a disk.
SELECT node_id, commitment, units, nonce FROM copies WHERE disk = $1 AND complete
UNION SELECT node_id, commitment, units, nonce FROM post_data WHERE disk = $1 AND complete

-- name: copy_sampled
-- $5 is why the sample has failed, and $6 has wrong labels. It returns whether that may change a decision.
WITH sampled AS (
	UPDATE copies SET sampled_at = clock.clock_timestamp(),
		verified_at = CASE WHEN $5 = '' THEN clock.clock_timestamp() END, failure = $5,
		wrong = coalesce($6::bigint[], '{}'), unprovable = unprovable AND $5 <> ''
	WHERE (node_id, disk, place, dir) = ($1, $2, $3, $4)
)
SELECT $5 <> '' OR EXISTS (SELECT FROM copies WHERE node_id = $1 AND NOT used)

-- name: copy_repaired
UPDATE copies SET sampled_at = '-infinity', failure = '', wrong = '{}', unprovable = false
WHERE (node_id, disk, place, dir) = ($1, $2, $3, $4)

-- name: copy_failed
UPDATE copies SET verified_at = NULL, preferred = false, unprovable = true, failure = $5
WHERE (node_id, disk, place, dir) = ($1, $2, $3, $4)

-- name: copy_proved
WITH size AS (UPDATE post_data SET full_units = greatest(full_units, $5), proved_by = $2 WHERE node_id = $1)
UPDATE copies SET preferred = NOT preferred, failure = CASE WHEN preferred OR wrong <> '{}' THEN failure ELSE '' END,
	unprovable = false
WHERE node_id = $1 AND preferred <> ((disk, place, dir) = ($2, $3, $4))

-- name: copy_initialized
-- Data whose size has changed stays in use.
WITH sized AS (
	UPDATE initializations SET units = $5 WHERE node_id = $1
), whole AS (
	UPDATE post_data SET full_units = greatest(full_units, $5) WHERE node_id = $1
)
UPDATE copies SET failure = '', wrong = '{}', preferred = used AND (SELECT complete AND proved_by IS NOT NULL FROM post_data WHERE node_id = $1),
	sampled_at = '-infinity', unprovable = false
WHERE (node_id, disk, place, dir) = ($1, $2, $3, $4)

-- name: copy_released
-- An initialization has left nothing of use there.
WITH gone AS (
	DELETE FROM copies WHERE (node_id, disk, place) = ($1, $2, $3) AND $4 IN (dir, '') AND NOT complete
), free AS (
	UPDATE tasks SET target_disk = NULL, target_place = NULL, target_dir = NULL WHERE kind = 'PostInit' AND node_id = $1
)
UPDATE post_data SET disk = NULL, place = '', dir = '', complete = false WHERE node_id = $1 AND disk = $2 AND NOT finished

-- name: copy_doubted
-- No other copy is spare until the next sample. Wrong labels that are known are repaired first. A copy that has failed
-- stays behind the others until its regular sample.
UPDATE copies SET sampled_at = CASE WHEN unprovable THEN sampled_at ELSE '-infinity' END
WHERE (node_id, disk, place, dir) = ($1, $2, $3, $4) AND wrong = '{}'
