-- name: activeset
SELECT id, epoch, size FROM activesets WHERE id = $1

-- name: bootstrap_set
SELECT a.id, a.epoch, a.size
FROM bootstrap b
JOIN activesets a ON a.id = b.activeset
WHERE b.epoch = $1
ORDER BY b.name DESC
LIMIT 1

-- name: insert_activeset
-- Waits for a transaction that stores the same set.
WITH corrected AS (UPDATE activesets SET epoch = $2 WHERE id = $1 AND epoch <> $2)
INSERT INTO activesets (id, epoch, size, peer)
VALUES ($1, $2, $3, nullif($4, ''))
ON CONFLICT (id) DO NOTHING

-- name: link_piece
-- Inserts no row unless the piece is stored. The lock prevents its deletion.
INSERT INTO activeset_pieces (activeset, start, piece)
SELECT $1, $2, hash FROM pieces WHERE hash = $3 FOR KEY SHARE

-- name: insert_piece
WITH piece AS (INSERT INTO pieces (hash, ids) VALUES ($3, $4) ON CONFLICT (hash) DO NOTHING)
INSERT INTO activeset_pieces (activeset, start, piece) VALUES ($1, $2, $3)

-- name: pieces
SELECT m.piece, m.start, lead(m.start, 1, a.size) OVER (ORDER BY m.start) - m.start
FROM activeset_pieces m
JOIN activesets a ON a.id = m.activeset
WHERE m.activeset = $1
ORDER BY m.start

-- name: piece_ids
SELECT p.ids FROM activeset_pieces m JOIN pieces p ON p.hash = m.piece WHERE m.activeset = $1 AND m.start = $2

-- name: retain_activesets
-- An unused set that the snapshot shows may be gone by the time of the update.
WITH retained AS (
	UPDATE activesets SET peer = NULL, named = greatest(named, $2)
	WHERE id = ANY ($1::bytea[]) AND (peer IS NOT NULL OR named < $2)
	RETURNING id
)
SELECT unnest($1::bytea[])
EXCEPT SELECT id FROM retained
EXCEPT SELECT id FROM activesets WHERE id = ANY ($1::bytea[]) AND peer IS NULL

-- name: evict_activesets
-- Deletes the oldest unused sets above $1 ids of a peer, or $2 of all. A set counts as at least $3 ids.
DELETE FROM activesets WHERE peer IS NOT NULL AND id IN (
	SELECT id
	FROM (
		SELECT id,
			sum(greatest(size, $3)) OVER (PARTITION BY peer ORDER BY seq DESC) AS of_peer,
			sum(greatest(size, $3)) OVER (ORDER BY seq DESC) AS of_all
		FROM activesets
		WHERE peer IS NOT NULL
	) AS newer
	WHERE of_peer > $1 OR of_all > $2
)

-- name: delete_unused_pieces
-- A piece that is locked is being linked to a new set.
DELETE FROM pieces WHERE hash IN (
	SELECT hash FROM pieces
	WHERE NOT EXISTS (SELECT FROM activeset_pieces WHERE piece = hash)
	FOR UPDATE SKIP LOCKED
)

-- name: prepared_set
SELECT p.hash, p.weight, a.size
FROM prepared_sets AS p JOIN activesets AS a ON a.id = p.hash
WHERE p.epoch = $1

-- name: upsert_prepared_set
INSERT INTO prepared_sets (epoch, hash, weight)
VALUES ($1, $2, $3)
ON CONFLICT DO NOTHING

-- name: insert_set_weight
WITH added AS (INSERT INTO set_weights (id, weight) VALUES ($1, $2) RETURNING seq)
DELETE FROM set_weights WHERE seq <= (SELECT seq FROM added) - $3

-- name: set_weights
SELECT id, weight FROM set_weights ORDER BY seq
