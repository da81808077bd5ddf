-- name: lock_blocks
-- Locks the row without writing a new version of it.
INSERT INTO locks VALUES ('blocks') ON CONFLICT (name) DO UPDATE SET name = excluded.name WHERE false

-- name: read_blocks
-- Blocks in the order of $1, NULL for those that are not stored: the first, and more up to $2 bytes.
SELECT blob
FROM (
	SELECT n, blob, coalesce(sum(length(blob)) OVER (ORDER BY n), 0) AS total
	FROM unnest($1::bytea[]) WITH ORDINALITY AS w (id, n) LEFT JOIN blocks USING (id)
) AS found
WHERE n = 1 OR total <= $2
ORDER BY n

-- name: store_blocks
INSERT INTO blocks (id, seq, layer, height, blob)
SELECT id, (SELECT coalesce(max(seq), 0) FROM blocks) + row_number() OVER (ORDER BY layer, id), layer, height, blob
FROM (
	SELECT DISTINCT ON (id) * FROM unnest($1::bytea[], $2::bigint[], $3::bigint[], $4::bytea[]) AS n (id, layer, height, blob)
	WHERE NOT EXISTS (SELECT FROM blocks b WHERE b.id = n.id)
) AS fresh
RETURNING id
