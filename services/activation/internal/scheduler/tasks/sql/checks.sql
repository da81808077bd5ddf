-- name: next_sample
-- Returns the complete copy on a worker's disks whose sample is most overdue.
WITH proving AS MATERIALIZED (
	SELECT DISTINCT coalesce(t.target_disk, data.disk) AS disk
	FROM tasks AS t
	JOIN post_data AS data USING (node_id)
	WHERE t.kind = 'PostProve'
		AND t.state IN ('waiting', 'running')
		AND data.complete
)
SELECT node_id, used, disk, place, dir
FROM copies AS c
WHERE disk = ANY (@disks::text[])
	AND starts_with(place, @place_prefix)
	AND complete
	AND sampled_at < clock.now() - @interval_ms::bigint * interval '1 millisecond'
	-- A regular sample could miss known wrong labels, and would then make us forget them.
	AND (sampled_at = '-infinity' OR @interval_ms > 0 AND wrong = '{}')
	-- Without regular samples, a copy is sampled only in order to choose among several.
	AND (@interval_ms > 0 OR EXISTS (SELECT FROM copies WHERE node_id = c.node_id AND NOT used))
	-- The disk is available, and no proof needs it.
	AND disk NOT IN (SELECT disk FROM proving WHERE disk IS NOT NULL)
	AND (disk, place) IN (SELECT name, place FROM disks WHERE present AND coalesce(status->>'error', '') = '')
	-- The copy has no open check or repair.
	AND NOT EXISTS (
		SELECT FROM tasks
		WHERE kind IN ('PostCheck', 'PostRepair')
			AND node_id = c.node_id
			AND state IN ('waiting', 'running')
			AND coalesce((target_place, target_dir) = (c.place, c.dir), c.used))
ORDER BY sampled_at, used
LIMIT 1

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
