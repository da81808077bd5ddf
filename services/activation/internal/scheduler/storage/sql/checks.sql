-- name: next_sample
-- Returns the complete copy on a worker's disks whose sample is most overdue.
WITH proving AS MATERIALIZED (
	SELECT DISTINCT coalesce(t.target_disk, data.disk) AS disk
	FROM tasks AS t
	JOIN post_data AS data USING (node_id)
	WHERE t.kind IN ('PostProve', 'PostRehearse')
		AND t.state IN ('waiting', 'running')
		AND data.complete
), available AS (
	-- Regular samples follow the nearest rehearsal, so that the identities of a disk do not wake it one by one.
	SELECT name AS disk, place,
		CASE
			WHEN @interval_ms::bigint >= @rehearsal_ms::bigint
				AND rehearsed_at > clock.now() - 2 * @rehearsal_ms * interval '1 millisecond'
			THEN rehearsed_at + @rehearsal_ms / 2 * interval '1 millisecond'
			ELSE clock.now()
		END AS horizon
	FROM disks
	WHERE present
		AND coalesce(status->>'error', '') = ''
		AND name = ANY (@disks::text[])
		AND starts_with(place, @place_prefix)
		-- No proof or rehearsal needs the disk.
		AND name NOT IN (SELECT disk FROM proving WHERE disk IS NOT NULL)
), due AS NOT MATERIALIZED (
	SELECT node_id, used, disk, place, dir, sampled_at
	FROM copies AS c
	WHERE complete
		-- A regular sample could miss known wrong labels, and would then make us forget them.
		AND (sampled_at = '-infinity' OR @interval_ms > 0 AND wrong = '{}')
		-- Without regular samples, a copy is sampled only in order to choose among several.
		AND (@interval_ms > 0 OR EXISTS (SELECT FROM copies WHERE node_id = c.node_id AND NOT used))
		-- The copy has no open check or repair.
		AND NOT EXISTS (
			SELECT FROM tasks
			WHERE kind IN ('PostCheck', 'PostRepair')
				AND node_id = c.node_id
				AND state IN ('waiting', 'running')
				AND coalesce((target_place, target_dir) = (c.place, c.dir), c.used))
), candidates AS (
	-- Only the first copy of each disk is read, because all copies of a new farm are due at once.
	SELECT first.*
	FROM available AS a, LATERAL (
		SELECT * FROM due
		WHERE (disk, place) = (a.disk, a.place)
			AND sampled_at < a.horizon - @interval_ms::bigint * interval '1 millisecond'
		ORDER BY sampled_at
		LIMIT 1) AS first
	UNION ALL
	-- Among copies without a sample, a choice waits for the unused ones.
	SELECT due.* FROM due JOIN available USING (disk, place) WHERE NOT used AND sampled_at = '-infinity'
)
SELECT node_id, used, disk, place, dir FROM candidates ORDER BY sampled_at, used LIMIT 1

-- name: delete_task
DELETE FROM tasks WHERE id = $1

-- name: failed_check
-- The input of an operator's check that has failed, unless the data was repaired since. Only samples have a key.
SELECT input
FROM tasks AS t
WHERE kind = 'PostCheck'
	AND node_id = $1
	AND key = ''
	AND state = 'failed'
	AND NOT EXISTS (
		SELECT FROM tasks
		WHERE kind = 'PostRepair'
			AND node_id = $1
			AND state = 'completed'
			AND ended_at > t.ended_at)
