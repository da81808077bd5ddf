-- name: configure
-- The server checks the connection, so that the statement of a killed process ends and releases its locks.
SET idle_in_transaction_session_timeout = 0;
SET statement_timeout = 0;
SET maintenance_work_mem = '256MB';
SET work_mem = '64MB';
-- Each page of a new index is written to the log, and random keys do not compress.
SELECT set_config('wal_compression', 'off', false) WHERE current_setting('is_superuser')::boolean;
SELECT set_config(name, '2s', false) FROM pg_settings WHERE name = 'client_connection_check_interval'

-- name: indexes
SELECT
	CASE WHEN c.oid IS NULL THEN format('DROP INDEX %s', i.indexrelid::regclass)
		ELSE format('ALTER TABLE %s DROP CONSTRAINT %I', i.indrelid::regclass, c.conname) END,
	CASE WHEN c.oid IS NULL THEN pg_get_indexdef(i.indexrelid)
		ELSE format('ALTER TABLE %s ADD CONSTRAINT %I %s', i.indrelid::regclass, c.conname, pg_get_constraintdef(c.oid)) END
FROM pg_index i LEFT JOIN pg_constraint c ON c.conindid = i.indexrelid AND c.conrelid = i.indrelid
WHERE i.indrelid = ANY ($1::text[]::regclass[])
ORDER BY i.indexrelid

-- name: importing
SELECT EXISTS (SELECT FROM pg_namespace WHERE nspname = 'snapshot_import')

-- name: sessions
SELECT count(*)
FROM pg_stat_activity
WHERE datname = current_database() AND (application_name ~ ' (activation|consensus|state)$' OR $1 AND usename = $2)

-- name: refresh_sessions
SELECT pg_stat_clear_snapshot()
