-- name: insert_act
-- The result of an act has the act's id in major.
INSERT INTO audit (event, major, detail)
VALUES (CASE WHEN $1::bigint = 0 THEN 'act' ELSE 'act_result' END, nullif($1, 0), $2)
RETURNING id
