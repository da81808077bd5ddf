-- name: awaited_proof
-- The proof that an ATX still needs. An initial proof has no deadline, and its challenge is not fresh.
SELECT input, greatest(due - clock.clock_timestamp(), interval '0') AS due
FROM tasks
WHERE kind = 'PostProve'
	AND node_id = $1
	AND state IN ('waiting', 'running', 'failed')
	AND target_disk IS NULL
	AND deadline > clock.clock_timestamp()
	AND deadline <> 'infinity'
ORDER BY id DESC
LIMIT 1

-- name: select_trials_of_challenge
WITH chosen AS (
	SELECT id
	FROM tasks
	WHERE kind = 'PostProve'
		AND node_id = @node_id
		AND input = @input
		AND target_disk IS NOT NULL
)

-- name: select_proof_of_challenge
WITH chosen AS (
	SELECT id
	FROM tasks
	WHERE kind = 'PostProve'
		AND node_id = @node_id
		AND key = @input
)
