-- name: select_late
WITH chosen AS (
	SELECT id
	FROM tasks
	WHERE state IN ('waiting', 'running')
		AND deadline <= clock.clock_timestamp()
	FOR UPDATE
)

-- name: select_inits_with_wrong_commitment
WITH chosen AS (
	SELECT t.id
	FROM tasks AS t
	JOIN post_data AS data USING (node_id)
	WHERE t.kind = 'PostInit'
		AND t.state IN ('waiting', 'running')
		AND data.commitment <> (
			SELECT commitment
			FROM atxs_of(t.node_id)
			WHERE commitment IS NOT NULL
			ORDER BY publish_epoch DESC, seq DESC
			LIMIT 1)
)

-- name: select_all_running
WITH chosen AS (
	SELECT id, 'worker ' || worker || ' was lost' AS error
	FROM tasks
	WHERE state = 'running'
	FOR UPDATE
)

-- name: kinds_of_lost_workers
SELECT DISTINCT kind
FROM tasks
WHERE state = 'running'
	AND deadline > clock.clock_timestamp()
	AND heartbeat < clock.clock_timestamp() - $1::bigint * interval '1 millisecond'
	AND (worker, id) NOT IN (SELECT * FROM held_within($1))

-- name: delete_old_tasks
WITH heartbeats AS (
	DELETE FROM held_proofs
	WHERE heartbeat < clock.clock_timestamp() - @retention_ms::bigint * interval '1 millisecond'
)
DELETE FROM tasks
WHERE state IN ('completed', 'failed', 'cancelled')
	AND kind <> ALL (@kept_kinds::text[]::task_kind[])
	AND ended_at < clock.clock_timestamp() - @retention_ms::bigint * interval '1 millisecond'
	AND deadline < clock.clock_timestamp()
	-- A move must remember the workers that have failed its trial proof, or they could hold it up again.
	AND NOT (kind = 'PostProve' AND state = 'failed' AND target_disk IS NOT NULL AND EXISTS (
		SELECT FROM tasks AS move
		WHERE move.kind = 'PostInit'
			AND move.node_id = tasks.node_id
			AND move.state IN ('waiting', 'running')))
