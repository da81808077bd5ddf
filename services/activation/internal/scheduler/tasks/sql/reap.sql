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

-- name: offers
-- For each kind, a checksum of the tasks that wait or whose worker is lost. It includes each condition for taking a
-- task that changes without a notification. $1 is the timeout of workers.
WITH unassigned AS (
	SELECT *
	FROM tasks
	WHERE state IN ('waiting', 'running')
		AND deadline > clock.clock_timestamp()
		AND not_before <= clock.clock_timestamp()
		AND (state = 'waiting' OR heartbeat < clock.clock_timestamp() - $1::bigint * interval '1 millisecond'
			AND (worker, id) NOT IN (SELECT * FROM held_within($1)))
)
SELECT kind, sum(hashtext(concat_ws(' ', id, attempts,
	suspected_at < clock.clock_timestamp() - interval '1 min',
	-- An initialization waits for the proofs of its identity.
	kind = 'PostInit' AND node_id IN (
		SELECT node_id FROM tasks WHERE kind = 'PostProve' AND state IN ('waiting', 'running')),
	-- A proof waits for a post-service during the first half of its time.
	kind = 'PostProve'
		AND node_id IN (
			SELECT node_id
			FROM renewed_post_services()
			WHERE seen > clock.clock_timestamp() - $1::bigint * interval '1 millisecond')
		AND CASE WHEN deadline = 'infinity' THEN true
			ELSE clock.clock_timestamp() < created_at + (deadline - created_at) / 2 END))) AS checksum
FROM unassigned
GROUP BY kind

-- name: delete_old_tasks
WITH heartbeats AS (
	DELETE FROM held_proofs
	WHERE heartbeat < clock.clock_timestamp() - @retention_ms::bigint * interval '1 millisecond'
)
DELETE FROM tasks
WHERE state IN ('completed', 'failed', 'cancelled')
	AND kind <> ALL (@kept_kinds::text[])
	-- This time is the same for all rows, so the index can be used.
	AND ended_at < clock.statement_timestamp() - @retention_ms::bigint * interval '1 millisecond'
	AND deadline < clock.clock_timestamp()
	-- A move must remember the workers that have failed its trial proof, or they could hold it up again.
	AND NOT (kind = 'PostProve' AND state = 'failed' AND target_disk IS NOT NULL AND EXISTS (
		SELECT FROM tasks AS move
		WHERE move.kind = 'PostInit'
			AND move.node_id = tasks.node_id
			AND move.state IN ('waiting', 'running')))
