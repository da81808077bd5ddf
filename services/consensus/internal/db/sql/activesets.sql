-- name: activeset
SELECT blob FROM activesets WHERE id = $1

-- name: bootstrap_set
SELECT a.blob
FROM bootstrap b
JOIN activesets a ON a.id = b.activeset
WHERE b.epoch = $1
ORDER BY b.name DESC
LIMIT 1

-- name: insert_activesets
INSERT INTO activesets (id, epoch, blob)
SELECT * FROM unnest($1::bytea[], $2::bigint[], $3::bytea[])
ON CONFLICT (id) DO NOTHING

-- name: correct_activeset
UPDATE activesets SET epoch = $2, blob = $3 WHERE id = $1

-- name: prepared_set
SELECT p.hash, p.weight, a.blob
FROM prepared_sets AS p JOIN activesets AS a ON a.id = p.hash
WHERE p.epoch = $1

-- name: upsert_prepared_set
INSERT INTO prepared_sets (epoch, hash, weight)
VALUES ($1, $2, $3)
ON CONFLICT DO NOTHING
