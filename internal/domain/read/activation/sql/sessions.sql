-- name: ended_sessions
SELECT id, operator, expires FROM activation.ended_sessions WHERE expires > $1 ORDER BY expires DESC
