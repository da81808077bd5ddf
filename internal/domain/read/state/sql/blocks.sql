-- name: block_blobs
SELECT id, octet_length(blob), substring(blob FROM $2 FOR $3)
FROM state.blocks
WHERE id = ANY ($1::bytea[])

-- name: block_bodies
SELECT id, blob
FROM state.blocks
WHERE id = ANY ($1::bytea[])

-- name: block_members
SELECT blob
FROM state.blocks
WHERE layer = $1

-- name: blocks_after
SELECT seq, id, layer, height
FROM state.blocks
WHERE seq > $1
ORDER BY seq
LIMIT $2

-- name: blocks_between
SELECT seq, id, layer, height
FROM state.blocks
WHERE layer BETWEEN $1 AND $2
ORDER BY layer, height, id

-- name: last_block
SELECT coalesce(max(seq), 0), coalesce(max(layer), 0)
FROM state.blocks

-- name: blocks_with_prefix
SELECT id FROM state.blocks WHERE id BETWEEN $1 AND $2 ORDER BY id LIMIT 16
