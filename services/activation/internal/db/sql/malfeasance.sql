-- name: insert_malicious
INSERT INTO malicious (seq, node_id, received, proof)
SELECT h.seq + row_number() OVER (ORDER BY m.n), m.node_id, m.received, m.proof
FROM unnest($1::bytea[], $2::bigint[], $3::bytea[]) WITH ORDINALITY AS m (node_id, received, proof, n),
	(SELECT coalesce(max(seq), 0) AS seq FROM malicious) AS h
ON CONFLICT (node_id) DO NOTHING
RETURNING node_id

-- name: insert_malicious_married
INSERT INTO malfeasance_v2 (node_id, marriage_id, atx, received)
SELECT node_id, $2, $3, $4 FROM unnest($1::bytea[]) AS m (node_id)
ON CONFLICT (node_id) DO UPDATE SET marriage_id = coalesce(malfeasance_v2.marriage_id, excluded.marriage_id)

-- name: load_malicious
SELECT node_id
FROM malicious
WHERE node_id = ANY ($1::bytea[])

-- name: load_malicious_married
SELECT node_id
FROM malfeasance_v2
WHERE node_id = ANY ($1::bytea[]) AND marriage_id IS NOT NULL
