-- name: init_speed
-- The labels of the running and the last initializations, divided by the time in which any of them advanced. Copies say
-- nothing about the engines.
WITH computing AS NOT MATERIALIZED (
	SELECT state, ended_at, done, measured_done, measured_at, advanced_at
	FROM activation.tasks
	WHERE kind = 'PostInit'
		AND source_disk = ''
		AND starts_with(coalesce(target_place, ''), $1)
), recent AS (
	SELECT * FROM computing WHERE state = 'running'
	UNION ALL
	(SELECT * FROM computing WHERE state = 'completed' ORDER BY ended_at DESC LIMIT 100)
), measured AS (
	SELECT sum(done - measured_done)::float8 AS labels, range_agg(tstzrange(measured_at, advanced_at)) AS busy
	FROM recent
	WHERE measured_done > 0
		AND done > measured_done
		AND measured_at < advanced_at
)
SELECT coalesce(labels / (SELECT sum(date_part('epoch', upper(r) - lower(r))) FROM unnest(busy) AS r), 0)
FROM measured

-- name: sample_speeds
-- The fastest sample of a disk counts, because the others may have paused for a proof. Only samples have a key.
SELECT data.disk,
	max(least(data.units * data.labels_per_unit, $1) / date_part('epoch', t.ended_at - t.taken_at)) AS speed
FROM activation.tasks AS t
JOIN activation.post_data AS data USING (node_id)
WHERE t.kind = 'PostCheck'
	AND t.key <> ''
	AND t.state = 'completed'
	AND t.ended_at > t.taken_at
	AND data.disk IS NOT NULL
GROUP BY data.disk
