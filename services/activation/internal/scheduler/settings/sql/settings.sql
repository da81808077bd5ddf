-- name: save
INSERT INTO settings (name, value, configured)
SELECT s.name, s.value, c.value
FROM unnest($1::text[], $2::text[]) AS s (name, value)
JOIN unnest($3::text[], $4::text[]) AS c (name, value) USING (name)
ON CONFLICT (name) DO UPDATE
SET value = excluded.value, configured = excluded.configured,
	since = greatest(clock.clock_timestamp(), settings.since + interval '1 microsecond')

-- name: expire
-- The row stays, so that an older copy of the setting does not come back.
UPDATE settings AS s
SET value = 'null', since = greatest(clock.clock_timestamp(), s.since + interval '1 microsecond')
FROM unnest($1::text[], $2::text[]) AS c (name, value)
WHERE s.name = c.name AND s.configured <> c.value AND s.value <> 'null'
RETURNING s.name

-- name: load
SELECT coalesce(json_object_agg(name, value::json), '{}') FROM settings
