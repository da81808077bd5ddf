-- name: known_atxs
SELECT id
FROM activation.atxs
WHERE id = ANY($1::bytea[])

-- name: known_ballots
SELECT id
FROM consensus.ballots
WHERE id = ANY($1::bytea[])

-- name: known_blocks
SELECT id
FROM state.blocks
WHERE id = ANY($1::bytea[])

-- name: known_malicious
SELECT node_id
FROM activation.malicious
WHERE node_id = ANY($1::bytea[])

-- name: known_transactions
SELECT id
FROM state.transactions
WHERE id = ANY($1::bytea[])

-- name: known_poets
SELECT ref
FROM activation.poet_proofs
WHERE ref = ANY($1::bytea[])

-- name: known_activesets
SELECT id
FROM consensus.activesets
WHERE id = ANY($1::bytea[])
