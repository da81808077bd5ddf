-- name: save
INSERT INTO settings (name, value, configured)
SELECT s.name, s.value, c.value
FROM unnest($1::text[], $2::text[]) AS s (name, value)
JOIN unnest($3::text[], $4::text[]) AS c (name, value) USING (name)
ON CONFLICT (name) DO UPDATE
SET value = excluded.value, configured = excluded.configured, since = clock.clock_timestamp()

-- name: expire
DELETE FROM settings AS s USING unnest($1::text[], $2::text[]) AS c (name, value)
WHERE s.name = c.name AND s.configured <> c.value RETURNING s.name

-- name: load
SELECT coalesce(json_object_agg(name, value::json), '{}') FROM settings
