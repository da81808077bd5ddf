-- name: activeset_blobs
SELECT id, octet_length(blob), substring(blob FROM $2 FOR $3)
FROM consensus.activesets
WHERE id = ANY ($1::bytea[])

-- name: prepared_set
SELECT a.blob
FROM consensus.prepared_sets p
JOIN consensus.activesets a ON a.id = p.hash
WHERE p.epoch = $1
