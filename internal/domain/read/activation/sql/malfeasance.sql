-- name: last_proof
SELECT coalesce((
	SELECT hashtextextended(concat(node_id, ' ', received), seq)
	FROM activation.malicious
	ORDER BY seq DESC
	LIMIT 1
), 0)

-- name: list_proofs
SELECT m.seq, m.node_id, m.received, m.proof
FROM (
	SELECT node_id
	FROM activation.malicious
	WHERE ($1::bytea[] IS NULL OR node_id = ANY ($1))
		AND ($2::bytea IS NULL OR node_id > $2)
	ORDER BY node_id
	LIMIT $3 OFFSET $4
) AS k
JOIN activation.malicious m USING (node_id)
ORDER BY m.node_id

-- name: malicious_after
SELECT seq, node_id, received
FROM activation.malicious
WHERE seq > $1
ORDER BY seq
LIMIT $2

-- name: malicious_ids
SELECT node_id
FROM activation.malicious

-- name: proof_blobs
SELECT node_id, octet_length(proof), substring(proof FROM $2 FOR $3)
FROM activation.malicious
WHERE node_id = ANY ($1::bytea[])

-- name: proofs_after
SELECT seq, node_id, received, proof
FROM activation.malicious
WHERE seq > $1
ORDER BY seq
LIMIT $2

-- name: proofs_of
SELECT seq, node_id, received, proof
FROM activation.malicious
WHERE node_id = ANY ($1::bytea[])
ORDER BY node_id

-- name: proven_ids
SELECT node_id, seq
FROM activation.malicious
WHERE seq > $1 AND octet_length(proof) > 0
ORDER BY seq
LIMIT $2

-- name: proven_size
SELECT count(*) FROM activation.malicious WHERE octet_length(proof) > 0

-- name: suspects
-- One that is married to the culprit counts only when it signs an ATX.
SELECT node_id
FROM activation.malfeasance_v2 AS m
WHERE marriage_id IS NULL OR EXISTS (SELECT FROM activation.atxs_of(m.node_id) AS a WHERE a.received >= m.received)
