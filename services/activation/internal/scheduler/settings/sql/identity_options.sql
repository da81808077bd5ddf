-- name: save_identity
-- Options that did not change are no conflict: imported data may have another size.
WITH other AS (
	SELECT units FROM initializations WHERE node_id = $1 AND $3::bigint NOT IN (0, units)
		AND NOT EXISTS (SELECT FROM identity_options WHERE node_id = $1 AND units = $3)
), saved AS (
	INSERT INTO identity_options AS o (node_id, key_file, units, coinbase, placement)
	SELECT $1, $2, $3, $4, $5 WHERE NOT EXISTS (SELECT FROM other)
	ON CONFLICT (node_id) DO UPDATE
	SET key_file = excluded.key_file, units = excluded.units, coinbase = excluded.coinbase, placement = excluded.placement
)
SELECT (SELECT units FROM other), $3 > 0 AND EXISTS (SELECT FROM steps WHERE node_id = $1 AND remote)

-- name: with_units
SELECT node_id FROM identity_options WHERE units > 0
