-- name: of_node
SELECT value, configured, (extract(epoch FROM since) * 1e6)::bigint FROM settings WHERE name = 'coinbase'

-- name: of_identities
-- Selects the changes after the time $1, and the last change of the identity $2.
SELECT node_id, key_file, coinbase, coinbase_changed
FROM identity_options
WHERE (coinbase_changed > $1 OR node_id = $2) AND (coinbase IS NOT NULL OR coinbase_changed > 0)

-- name: restore_node
INSERT INTO settings AS s (name, value, configured, since)
VALUES ('coinbase', $1, $2, 'epoch'::timestamptz + $3::bigint * interval '1 microsecond')
ON CONFLICT (name) DO UPDATE SET value = excluded.value, configured = excluded.configured, since = excluded.since
WHERE s.since < excluded.since

-- name: restore_identities
-- All coinbases from before the column coinbase_changed have the time 0. The file is newer than such a row, because it
-- was written after the upgrade.
INSERT INTO identity_options AS o (node_id, key_file, units, coinbase, placement, coinbase_changed)
SELECT node_id, key_file, 0, coinbase, '', changed
FROM unnest($1::bytea[], $2::text[], $3::bytea[], $4::bigint[]) AS c (node_id, key_file, coinbase, changed)
ORDER BY node_id
ON CONFLICT (node_id) DO UPDATE SET coinbase = excluded.coinbase, coinbase_changed = excluded.coinbase_changed
WHERE o.coinbase_changed < excluded.coinbase_changed
	OR (o.coinbase_changed = excluded.coinbase_changed AND o.coinbase IS DISTINCT FROM excluded.coinbase)
