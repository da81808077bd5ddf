-- Proofs of a disk overlap, so its speed is their size by the time in which any of them ran.
WITH proofs AS (
	SELECT s.store, sum(s.units) AS units, range_agg(tstzrange(t.taken_at, t.ended_at)) AS busy
	FROM (
		SELECT node_id, taken_at, ended_at FROM activation.tasks
		WHERE state = 3 AND kind = 2 AND taken_at < ended_at ORDER BY ended_at DESC LIMIT 2000
	) AS t JOIN activation.spaces AS s USING (node_id)
	GROUP BY s.store
), stored AS (
	SELECT store, count(*) AS identities, sum(units) AS units FROM activation.spaces GROUP BY store
)
SELECT d.name, d.place, d.present, coalesce(s.identities, 0), coalesce(s.units, 0)::bigint,
	coalesce(p.units / (SELECT sum(date_part('epoch', upper(r) - lower(r))) FROM unnest(p.busy) AS r), 0)
FROM (SELECT DISTINCT ON (name) * FROM activation.stores ORDER BY name, present DESC, place) AS d
LEFT JOIN stored AS s ON s.store = d.name
LEFT JOIN proofs AS p ON p.store = d.name
WHERE d.present OR s.identities > 0
ORDER BY d.place
