-- name: insert_action
INSERT INTO audit (event, detail)
VALUES ('action', $1)
RETURNING id

-- name: insert_action_result
-- The column major refers to the row of the action.
INSERT INTO audit (event, major, detail)
VALUES ('action_result', $1, $2)
RETURNING id
