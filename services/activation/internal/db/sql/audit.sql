-- name: insert_action
-- The result of an action has the action's id in major.
INSERT INTO audit (event, major, detail)
VALUES (CASE WHEN $1::bigint = 0 THEN 'action' ELSE 'action_result' END, nullif($1, 0), $2)
RETURNING id
