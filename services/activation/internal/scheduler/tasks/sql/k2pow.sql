-- name: request_k2pow
-- The proof $1 of identity $2 needs the keys $4 with the inputs $5, and no others of its challenge $3, with which the
-- keys begin. The result has the solved ones, and one row of NULLs if tasks were added.
WITH needed AS (
	SELECT n.key, n.input, t.state, t.result
	FROM unnest($4::bytea[], $5::bytea[]) AS n (key, input)
	LEFT JOIN tasks AS t ON t.kind = 'K2Pow' AND t.node_id = $2 AND t.key = n.key AND t.input = n.input
), cancelled AS (
	UPDATE tasks SET state = 'cancelled', worker = NULL, heartbeat = NULL, error = '', ended_at = clock.clock_timestamp()
	WHERE kind = 'K2Pow' AND node_id = $2 AND state IN ('waiting', 'running') AND substring(key FOR 8) = $3
		AND key NOT IN (SELECT key FROM needed)
), added AS (
	INSERT INTO tasks AS t (kind, node_id, key, input, deadline)
	SELECT 'K2Pow', $2, n.key, n.input, coalesce(nullif(p.deadline, 'infinity'), clock.clock_timestamp() + interval '1 day')
	FROM needed AS n, tasks AS p WHERE p.id = $1 AND (n.state IS NULL OR n.state IN ('failed', 'cancelled'))
	ORDER BY n.key
	ON CONFLICT (kind, node_id, key) DO UPDATE SET input = excluded.input, deadline = excluded.deadline, state = 'waiting',
		worker = NULL, heartbeat = NULL, result = NULL, ended_at = NULL, error = '', not_before = '-infinity'
	WHERE t.state IN ('failed', 'cancelled') OR t.input <> excluded.input
	RETURNING t.id
)
SELECT input, result FROM needed WHERE state = 'completed'
UNION ALL (SELECT NULL, NULL FROM added LIMIT 1)
