-- name: activeset_header
SELECT epoch, size FROM consensus.activesets WHERE id = $1

-- name: activeset_bytes
-- At most $3 bytes of a set's ids from offset $2 on, up to the end of their piece.
SELECT substring(p.ids FROM $2 - 32 * m.start + 1 FOR $3)
FROM (
	SELECT start, piece FROM consensus.activeset_pieces
	WHERE activeset = $1 AND start <= $2::integer / 32
	ORDER BY start DESC
	LIMIT 1
) AS m
JOIN consensus.pieces p ON p.hash = m.piece

-- name: prepared_set
SELECT hash FROM consensus.prepared_sets WHERE epoch = $1
