-- name: certificates
SELECT block, blob, valid FROM certificates WHERE layer = $1 ORDER BY block

-- name: insert_output
INSERT INTO certificates (layer, block, valid)
VALUES ($1, $2, $3)
ON CONFLICT (layer, block) DO NOTHING

-- name: outputs_from
SELECT layer, block, valid FROM certificates WHERE layer >= $1 ORDER BY layer, block

-- name: prune_certificates
UPDATE certificates SET blob = NULL WHERE layer < $1 AND blob IS NOT NULL

-- name: set_certificates
UPDATE certificates SET valid = block <> ALL (coalesce($3::bytea[], '{}'))
WHERE layer = $1 AND block = ANY ($2::bytea[] || $3::bytea[])

-- name: upsert_certificate
INSERT INTO certificates (layer, block, blob, valid)
VALUES ($1, $2, $3, true)
ON CONFLICT (layer, block) DO UPDATE SET blob = excluded.blob, valid = true

-- name: valid_outputs
SELECT count(DISTINCT layer) FROM certificates WHERE valid AND layer BETWEEN $1 AND $2
