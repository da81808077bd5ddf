-- name: announce
-- $1: the directory's id; $2: the file that is about to become its marker file. Several processes
-- may do so at a time, so older ones stay valid: what is dangerous is a newer marker file than
-- the database knows.
UPDATE key_directories SET markers = (array_prepend($2::text, markers))[1:32] WHERE id = $1

-- name: confirm
INSERT INTO installation (confirmed_at) VALUES (clock_timestamp())
ON CONFLICT (one) DO UPDATE SET confirmed_at = excluded.confirmed_at

-- name: read
-- $1: the directory's id, or NULL; $2: leases of identities whose keys have no marker file.
SELECT
	i.id, i.server, i.checked_at, i.confirmed_at, h.id, h.id || ' since ' || extract(epoch FROM pg_postmaster_start_time()),
	clock_timestamp(),
	coalesce((SELECT max(id) FROM audit), 0),
	d.machine, d.place, d.checked_at, d.markers,
	EXISTS (SELECT FROM lease WHERE name = ANY ($2::text[]))
FROM (
		SELECT (SELECT system_identifier FROM pg_control_system()) || '/' || (SELECT oid FROM pg_database WHERE datname = current_database())
	) AS h (id)
	LEFT JOIN installation AS i ON true
	LEFT JOIN key_directories AS d ON d.id = $1

-- name: save
-- $1: server; $2: the directory's id, or NULL if it can hold no marker file; $3: machine; $4: place.
WITH i AS (
	INSERT INTO installation AS i (server) VALUES ($1)
	ON CONFLICT (one) DO UPDATE SET server = excluded.server, checked_at = excluded.checked_at
	RETURNING id, checked_at
), d AS (
	INSERT INTO key_directories (id, machine, place) SELECT $2::uuid, $3, $4 WHERE $2::uuid IS NOT NULL
	ON CONFLICT (id) DO UPDATE SET machine = excluded.machine, place = excluded.place, checked_at = excluded.checked_at
)
SELECT id, checked_at, coalesce((SELECT max(id) FROM audit), 0) FROM i
