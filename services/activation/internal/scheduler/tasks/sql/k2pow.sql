-- name: k2pows_of_challenge
-- The key of a K2Pow is its challenge, followed by its nonce group.
SELECT id, key, input, state, result, requested_by
FROM tasks
WHERE kind = 'K2Pow'
	AND node_id = $1
	AND substring(key FOR 8) = $2
ORDER BY key

-- name: select_outdated_k2pows
-- Inserts the K2Pow tasks that do not exist yet, and selects the existing tasks that will never give the solution,
-- or that wait for the turn of another server.
WITH allowance AS (
	SELECT greatest(@max_open - count(*), 0) AS tasks
	FROM tasks
	WHERE kind = 'K2Pow'
		AND state IN ('waiting', 'running')
		AND requested_by = @server
), needed AS (
	SELECT n.key, n.input,
		coalesce(nullif(proof.deadline, 'infinity'), clock.clock_timestamp() + interval '1 day') AS deadline
	FROM unnest(@keys::bytea[], @inputs::bytea[]) AS n (key, input)
	JOIN tasks AS proof ON proof.id = @proof_id
	ORDER BY n.key
	LIMIT (SELECT tasks FROM allowance)
), inserted AS (
	INSERT INTO tasks (kind, node_id, key, input, deadline, requested_by)
	SELECT 'K2Pow', @node_id, key, input, deadline, @server
	FROM needed
	ORDER BY key
	ON CONFLICT DO NOTHING
), chosen AS (
	SELECT t.id, needed.input, needed.deadline, t.due, @server AS requested_by
	FROM needed
	JOIN tasks AS t ON t.kind = 'K2Pow' AND t.node_id = @node_id AND t.key = needed.key
	WHERE t.state IN ('failed', 'cancelled')
		OR t.input <> needed.input
		OR t.state::text = 'waiting' AND t.requested_by <> @server
	ORDER BY t.key
	FOR UPDATE OF t
)

-- name: k2pow_turns
-- The servers that need proofs of work, in the order in which a worker serves them. Each worker has another random
-- order in each minute, so no server gets more time by the number or the difficulty of its requests.
SELECT requested_by
FROM tasks
WHERE kind = 'K2Pow'
	AND state IN ('waiting', 'running')
GROUP BY requested_by
ORDER BY hashtext(concat($1::text, date_trunc('minute', clock.now()), requested_by))
