-- name: has_version_table
SELECT EXISTS (SELECT FROM pg_tables WHERE schemaname = $1 AND tablename = 'schema_version')

-- name: connected_services
-- The application_name of a service's pool ends with its schema. A pool that only reads is named smeshery.
-- Roles would not do, because people use the reader's role too, and services may have other logins.
SELECT DISTINCT application_name
FROM pg_stat_activity
WHERE datname = current_database()
	AND pid <> pg_backend_pid()
	AND (application_name = 'smeshery' OR substring(application_name FROM ' (\w+)$') = ANY ($1))
ORDER BY application_name

-- name: unknown_schemas
-- A service's schema has a role. The archives of a recovery have none.
SELECT t.schemaname::text
FROM pg_tables AS t
JOIN pg_roles AS r ON r.rolname = 'smeshery_' || t.schemaname
WHERE t.tablename = 'schema_version' AND t.schemaname <> ALL ($1::text[])
ORDER BY t.schemaname
