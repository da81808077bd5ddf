-- name: archive
-- The progress lacks the PoET's proof and what was built on it, because that proof is large and can be fetched again.
SELECT n.node_id,
	coalesce(r.reason, 'no_history') AS reason,
	coalesce(r.marks, '') AS marks,
	coalesce(o.units, 0) AS units,
	o.coinbase,
	coalesce(o.coinbase_changed, 0) AS coinbase_changed,
	coalesce(o.placement, '') AS placement,
	coalesce(s.option, '') AS schedule,
	jsonb_strip_nulls(jsonb_build_object(
		'initial_post', to_jsonb(p) - 'node_id',
		'challenge', to_jsonb(c) - '{node_id, poet_ref, poet, member_nodes, member_index}'::text[],
		'registrations', (SELECT jsonb_agg(to_jsonb(g) - 'node_id') FROM registrations AS g WHERE g.node_id = c.node_id),
		'schedule', to_jsonb(s) - 'node_id',
		'data', to_jsonb(i) - 'node_id'
	)) AS progress
FROM unnest($1::bytea[]) WITH ORDINALITY AS n (node_id, position)
LEFT JOIN signing_records AS r USING (node_id)
LEFT JOIN identity_options AS o USING (node_id)
LEFT JOIN identity_schedules AS s USING (node_id)
LEFT JOIN initial_posts AS p USING (node_id)
LEFT JOIN challenges AS c USING (node_id)
LEFT JOIN initializations AS i USING (node_id)
ORDER BY n.position

-- name: restore_options
-- Options that the database has may be newer than the backup. Only of the coinbase is that known.
INSERT INTO identity_options AS o (node_id, key_file, units, coinbase, placement, coinbase_changed)
VALUES (@node_id, @key_file, @units, @coinbase, @placement, @coinbase_changed)
ON CONFLICT (node_id) DO UPDATE SET coinbase = excluded.coinbase, coinbase_changed = excluded.coinbase_changed
WHERE o.coinbase_changed < excluded.coinbase_changed
