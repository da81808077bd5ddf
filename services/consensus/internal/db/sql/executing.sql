-- name: delete_executing
DELETE FROM executing WHERE layer <= $1

-- name: executing
SELECT layer FROM executing ORDER BY layer

-- name: insert_executing
INSERT INTO executing (layer) VALUES ($1) ON CONFLICT DO NOTHING
