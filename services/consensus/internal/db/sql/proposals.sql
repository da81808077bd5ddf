-- name: delete_proposals
DELETE FROM proposals WHERE layer < $1

-- name: proposals
SELECT blob FROM proposals WHERE layer = $1 ORDER BY id

-- name: insert_proposals
INSERT INTO proposals (id, layer, blob)
SELECT * FROM unnest($1::bytea[], $2::bigint[], $3::bytea[])
ON CONFLICT (id) DO NOTHING

-- name: insert_schedules
INSERT INTO schedules (epoch, node_id, atx, beacon, proofs)
SELECT @epoch, * FROM unnest(@nodes::bytea[], @atxs::bytea[], @beacons::bytea[], @proofs::bytea[])
ON CONFLICT (epoch, node_id) DO UPDATE SET atx = excluded.atx, beacon = excluded.beacon, proofs = excluded.proofs

-- name: mark_built
-- Returns the identities without a ballot in the layer or above.
INSERT INTO built (node_id, layer)
SELECT unnest($1::bytea[]), $2
ON CONFLICT (node_id) DO UPDATE SET layer = excluded.layer WHERE built.layer < excluded.layer
RETURNING node_id

-- name: schedules
SELECT node_id, atx, beacon, proofs
FROM schedules
WHERE epoch = $1 AND node_id = ANY ($2::bytea[])

-- name: prune_epochs
WITH prepared AS (DELETE FROM prepared_sets WHERE epoch < $1)
DELETE FROM activesets WHERE greatest(epoch, named) < $1

-- name: insert_attempt
-- A layer has a second attempt if the node became synced in it.
INSERT INTO attempts (layer, outcome) VALUES ($1, $2)
ON CONFLICT (layer) DO UPDATE SET outcome = excluded.outcome WHERE attempts.outcome = 'not_synced'

-- name: prune_schedules
WITH scheduled AS (DELETE FROM schedules WHERE epoch < $1)
DELETE FROM attempts WHERE layer < $2
