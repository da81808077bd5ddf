-- name: store_newer
-- Stores the entries of the list $1 that are newer than their rows. Replicas lock the rows in the same order.
INSERT INTO enrollments AS stored (name, entry)
SELECT own.key, own.value
FROM jsonb_each($1::jsonb) AS own
LEFT JOIN enrollments AS known ON known.name = own.key
WHERE known.name IS NULL
	OR (known.entry->'version')::bigint < (own.value->'version')::bigint
ORDER BY own.key
ON CONFLICT (name) DO UPDATE
SET entry = excluded.entry
WHERE (stored.entry->'version')::bigint < (excluded.entry->'version')::bigint

-- name: list
SELECT coalesce(jsonb_object_agg(name, entry), '{}')
FROM enrollments

-- name: joined_with_data
-- The servers with a worker in the role $1, on whose disks identities have their data.
SELECT DISTINCT split_part(place, ':', 1)
FROM post_data
WHERE split_part(place, ':', 1) || '/' || $1::text IN (SELECT name FROM enrollments)
