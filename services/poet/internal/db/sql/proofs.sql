-- name: members
SELECT node_id, challenge FROM registrations WHERE round = $1 AND node_id > $2 ORDER BY node_id LIMIT $3

-- name: save_piece
-- Replaces a piece of an attempt that was interrupted, but none that is published.
INSERT INTO proof_pieces (round, start, body)
SELECT $1, $2, $3 WHERE NOT EXISTS (SELECT FROM proofs WHERE round = $1)
ON CONFLICT (round, start) DO UPDATE SET body = excluded.body

-- name: save_proof
INSERT INTO proofs (round, size, root, leaves) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING

-- name: proof_size
SELECT size FROM proofs WHERE round = $1

-- name: proof_piece
SELECT body FROM proof_pieces WHERE round = $1 AND start = $2

-- name: insert_server
INSERT INTO server (seed, pow_challenge, schedule) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING

-- name: server
SELECT seed, pow_challenge, schedule FROM server

-- name: roots
SELECT root FROM proofs ORDER BY round DESC LIMIT 2
