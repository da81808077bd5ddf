-- Continued by tasks.sql.
WITH chosen AS (
	SELECT t.* FROM unnest($2::smallint[]) AS k (kind),
	LATERAL (SELECT * FROM activation.tasks WHERE kind = k.kind AND node_id = $1 ORDER BY created_at DESC LIMIT 4) AS t
)
