-- name: revision
-- It changes with all that must not wait for the next interval. Signatures are not part of that.
SELECT coalesce(bit_xor(hashtextextended(
	ROW(node_id, r.state = 'retired', o.units, o.coinbase, o.placement, s.option)::text, 0)), 0)
	# coalesce((SELECT hashtextextended(value, 0) FROM settings WHERE name = 'coinbase'), 0)
	# (SELECT coalesce(sum(changes), 0)::bigint FROM last_tags)
FROM signing_records AS r
LEFT JOIN identity_options AS o USING (node_id)
LEFT JOIN identity_schedules AS s USING (node_id)

-- name: retired
SELECT node_id FROM signing_records WHERE state = 'retired'

-- name: delete_expired
DELETE FROM backups WHERE expires_at < clock.now()

-- name: save_result
INSERT INTO backups (instance, succeeded, ended_at, expires_at, file, identities, error, error_class)
VALUES (@instance, @error::text = '', clock.now(), clock.now() + @validity::interval, @file,
	coalesce(@identities::bytea[], '{}'), @error, @error_class)
ON CONFLICT (instance, succeeded) DO UPDATE
SET ended_at = excluded.ended_at, expires_at = excluded.expires_at, file = excluded.file,
	identities = excluded.identities, error = excluded.error, error_class = excluded.error_class
