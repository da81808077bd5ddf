-- name: next_sample
-- Chooses the identity of disks $1 whose sample is most overdue. Disks with open proofs are left alone.
WITH busy AS MATERIALIZED (
	SELECT DISTINCT s.disk FROM tasks AS t JOIN post_data AS s USING (node_id) WHERE t.kind = 2 AND t.state IN (1, 2) AND s.complete
)
UPDATE post_data SET sampled_at = clock_timestamp()
WHERE node_id = (
	SELECT node_id FROM post_data AS s
	WHERE disk = ANY ($1::text[]) AND sampled_at < now() - $2::bigint * interval '1 millisecond' AND complete
		AND disk NOT IN (SELECT disk FROM busy WHERE disk IS NOT NULL)
		AND NOT EXISTS (SELECT FROM tasks WHERE kind = 7 AND node_id = s.node_id AND state IN (1, 2))
	ORDER BY sampled_at LIMIT 1
)
RETURNING node_id
