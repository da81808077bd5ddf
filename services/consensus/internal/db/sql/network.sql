-- name: claim_network
INSERT INTO network (genesis_id, restored) VALUES ($1, $2)
ON CONFLICT (one_row) DO NOTHING

-- name: network
SELECT genesis_id, restored FROM network

-- name: set_restored
UPDATE network SET restored = $1
