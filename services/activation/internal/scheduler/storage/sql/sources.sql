-- name: source_of_task
-- The copy that a task names as its source. A disk that was carried to another worker has two places.
SELECT d.place, coalesce(w.report->'label_server', '{}') AS server,
	coalesce(nullif(data.move_rate, 0), drain.rate, 0) AS rate
FROM copies AS c
JOIN post_data AS data USING (node_id)
JOIN disks AS d ON (d.name, d.place) = (c.disk, c.place)
LEFT JOIN workers AS w ON w.name = d.worker
LEFT JOIN drains AS drain ON drain.disk = d.name
WHERE (c.node_id, c.disk, c.dir) = (@node_id, @disk, @dir)
ORDER BY d.present DESC, greatest(d.seen, w.seen) DESC
LIMIT 1

-- name: permit_copy
-- Returns the rate of the copy if the worker with a key has a task with this source.
SELECT coalesce(nullif(data.move_rate, 0), drain.rate, 0)
FROM tasks AS t
JOIN post_data AS data USING (node_id)
JOIN workers AS reader ON reader.name = t.worker
LEFT JOIN drains AS drain ON drain.disk = t.source_disk
WHERE t.kind IN ('PostInit', 'PostRepair')
	AND t.node_id = @node_id
	AND t.state = 'running'
	AND (t.source_disk, t.source_dir) = (@disk, @dir)
	AND reader.report->'label_server'->>'key' = @reader_key
LIMIT 1
