-- name: k2pows_of_challenge
-- The key of a K2Pow is its challenge, followed by its nonce group.
SELECT id, key, input, state, result
FROM tasks
WHERE kind = 'K2Pow'
	AND node_id = $1
	AND substring(key FOR 8) = $2
ORDER BY key

-- name: select_outdated_k2pows
-- Inserts the K2Pow tasks that do not exist yet, and selects the existing tasks that will never give the solution.
WITH needed AS (
	SELECT n.key, n.input,
		coalesce(nullif(proof.deadline, 'infinity'), clock.clock_timestamp() + interval '1 day') AS deadline
	FROM unnest(@keys::bytea[], @inputs::bytea[]) AS n (key, input)
	JOIN tasks AS proof ON proof.id = @proof_id
), inserted AS (
	INSERT INTO tasks (kind, node_id, key, input, deadline, requested_by)
	SELECT 'K2Pow', @node_id, key, input, deadline, @server
	FROM needed
	ORDER BY key
	ON CONFLICT DO NOTHING
), chosen AS (
	SELECT t.id, needed.input, needed.deadline, t.due
	FROM needed
	JOIN tasks AS t ON t.kind = 'K2Pow' AND t.node_id = @node_id AND t.key = needed.key
	WHERE t.state IN ('failed', 'cancelled') OR t.input <> needed.input
	ORDER BY t.key
	FOR UPDATE OF t
)

-- name: k2pow_turns
-- The servers that need proofs of work, first those that occupy the fewest workers. Chance decides a tie, so that the
-- number of its requests gives no server more turns.
SELECT requested_by
FROM tasks
WHERE kind = 'K2Pow'
	AND state IN ('waiting', 'running')
GROUP BY requested_by
ORDER BY count(*) FILTER (WHERE state = 'running'), random()
