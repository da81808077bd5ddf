-- name: aggregated_hash
SELECT aggregated_hash FROM layers WHERE layer = $1 AND aggregated_hash IS NOT NULL

-- name: clear_hashes
WITH lowered AS (UPDATE finality SET final_layer = $1 WHERE final_layer > $1)
UPDATE layers SET aggregated_hash = NULL WHERE layer > $1

-- name: first_applied_block
-- The body of the lowest non-empty layer applied in a range of layers.
SELECT b.blob
FROM state.layers l
JOIN state.blocks b ON b.id = l.applied_block
WHERE l.layer BETWEEN $1 AND $2
ORDER BY l.layer
LIMIT 1

-- name: last_followed
SELECT max(layer) FROM layers WHERE aggregated_hash IS NOT NULL

-- name: applied_ends
SELECT coalesce((SELECT max(layer) FROM layers WHERE aggregated_hash IS NOT NULL), 0) AS marked,
	(SELECT max(layer) FROM state.layers) AS in_state

-- name: last_processed
SELECT coalesce(max(layer), 0) FROM layers WHERE processed

-- name: layers_from
SELECT layer, weak_coin, processed, aggregated_hash FROM layers WHERE layer >= $1 ORDER BY layer

-- name: rewind
WITH marks AS (UPDATE layers SET processed = false WHERE layer > $1 AND layer <= $2),
	lowered AS (UPDATE finality SET final_layer = $1 WHERE final_layer > $1),
	outputs AS (DELETE FROM certificates WHERE layer > $2),
	attempted AS (DELETE FROM attempts WHERE layer > $2),
	computed AS (DELETE FROM beacons WHERE epoch > $3),
	prepared AS (DELETE FROM prepared_sets WHERE epoch > $3),
	scheduled AS (DELETE FROM schedules WHERE epoch > $3)
DELETE FROM layers WHERE layer > $2

-- name: set_coin
INSERT INTO layers (layer, weak_coin)
VALUES ($1, $2)
ON CONFLICT (layer) DO UPDATE SET weak_coin = coalesce(layers.weak_coin, excluded.weak_coin)

-- name: set_hashes
INSERT INTO layers (layer, aggregated_hash)
SELECT * FROM unnest($1::bigint[], $2::bytea[])
ON CONFLICT (layer) DO UPDATE SET aggregated_hash = excluded.aggregated_hash
WHERE layers.aggregated_hash IS DISTINCT FROM excluded.aggregated_hash

-- name: set_processed
INSERT INTO layers (layer, processed)
SELECT layer, true FROM generate_series($1::bigint, $2::bigint) AS layer
ON CONFLICT (layer) DO UPDATE SET processed = true WHERE NOT layers.processed

-- name: set_validity
INSERT INTO block_validity (block, layer, valid)
SELECT * FROM unnest($1::bytea[], $2::bigint[], $3::boolean[])
ON CONFLICT (block) DO UPDATE SET valid = excluded.valid WHERE block_validity.valid <> excluded.valid

-- name: validity_from
SELECT block, layer, valid FROM block_validity WHERE layer >= $1

-- name: set_trusted_history
INSERT INTO trusted_history (last_layer, blob)
VALUES ($1, $2)
ON CONFLICT (one_row) DO UPDATE SET last_layer = excluded.last_layer, blob = excluded.blob

-- name: trusted_history
SELECT blob FROM trusted_history WHERE last_layer >= $1
