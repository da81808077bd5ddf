-- name: insert_action
INSERT INTO audit (event, detail)
VALUES ('action', $1)
RETURNING id

-- name: insert_action_result
-- The column major refers to the row of the action.
WITH started AS (
	INSERT INTO running_actions (action, goal)
	SELECT $1, $3::bytea
	WHERE length($3::bytea) > 0
	ON CONFLICT DO NOTHING
)
INSERT INTO audit (event, major, detail)
VALUES ('action_result', $1, $2)
RETURNING id

-- name: conclude_action
WITH concluded AS (
	DELETE FROM running_actions WHERE action = $1 RETURNING action
)
INSERT INTO audit (event, major, detail)
SELECT 'action_result', action, $2 FROM concluded
RETURNING id
