-- name: end_session
-- The deletion does not see the new row, so a role has one row more than $4.
WITH implied AS (
	DELETE FROM ended_sessions
	WHERE id IN (SELECT id FROM ended_sessions WHERE operator = $2 ORDER BY expires DESC OFFSET $4)
)
INSERT INTO ended_sessions (id, operator, expires) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING
