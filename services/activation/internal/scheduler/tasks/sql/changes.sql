-- name: changes
-- The data that may differ from what is requested. $1 are the units of identities without their own, $2 is the
-- supervised identity.
SELECT s.node_id, s.commitment, s.units, s.growing, d.disk IS NOT NULL, coalesce(o.units, 0), coalesce(o.shrink, false),
	p.remote, p.step = 'stopped', EXISTS (SELECT FROM atxs_of(s.node_id)),
	s.complete AND EXISTS (SELECT FROM tasks WHERE kind = 2 AND node_id = s.node_id
		AND (heartbeat > clock_timestamp() - interval '1 min' OR (worker, id) IN (SELECT * FROM held_within(60000)))),
	coalesce(t.state, 0), coalesce(t.units, 0), coalesce(t.state = 4 AND t.error <> 'cancelled', false),
	coalesce(date_part('epoch', clock_timestamp() - t.ended_at), 0)
FROM post_data AS s
JOIN steps AS p USING (node_id)
LEFT JOIN identity_options AS o USING (node_id)
LEFT JOIN drains AS d ON d.disk = s.disk
LEFT JOIN tasks AS t ON t.kind = 1 AND t.node_id = s.node_id AND t.state <> 3
WHERE s.commitment IS NOT NULL AND (d.disk IS NOT NULL OR s.complete AND (s.growing > 0 OR t.units <> s.units
	OR CASE WHEN o.units > 0 THEN o.units <> s.units ELSE NOT p.remote AND (s.units < $1 OR s.node_id = $2) END))

-- name: drain
INSERT INTO drains SELECT $1::text, coalesce(sum(units), 0) FROM post_data WHERE disk = $1 ON CONFLICT DO NOTHING

-- name: cancel_drain
-- Data that is still on the disk stays there. An identity's first initialization is not cancelled unless it has left.
WITH ended AS (
	DELETE FROM drains WHERE disk = $1 RETURNING disk
), staying AS (
	UPDATE post_data SET moving_to = NULL WHERE disk IN (SELECT disk FROM ended) AND (finished OR moving_to IS NOT NULL)
	RETURNING node_id
)
UPDATE tasks SET state = 4, worker = NULL, heartbeat = NULL, error = 'cancelled', ended_at = clock_timestamp()
WHERE kind = 1 AND state IN (1, 2) AND node_id IN (SELECT node_id FROM staying)
