-- What the metrics of a pool report about its server. The server's own times are compared with its own clock.

-- name: sizes
SELECT pg_database_size(current_database()),
	(SELECT coalesce(sum(pg_total_relation_size(c.oid)), 0)::bigint
		FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE n.nspname = $1 AND c.relkind IN ('r', 'm'))

-- name: load
SELECT (SELECT sum(numbackends)::bigint FROM pg_stat_database),
	current_setting('max_connections')::bigint,
	coalesce(extract(epoch FROM clock_timestamp() - (SELECT min(xact_start) FROM pg_stat_activity WHERE pid <> pg_backend_pid())), 0)::float8

-- name: asynchronous_standbys
-- A login without pg_read_all_stats sees only the names in pg_stat_replication, and not sync_state. So this compares
-- the names with the setting, as the server does. The spares of a set are in it, too.
WITH synchronous AS (
	SELECT lower(coalesce(replace(m[1], '""', '"'), m[2])) AS name
	FROM regexp_matches(
		regexp_replace(current_setting('synchronous_standby_names'), '^\s*(first|any)?\s*\d+\s*\(', '', 'i'),
		'"((?:[^"]|"")*)"|([^\s,()"]+)', 'g') AS m
	WHERE current_setting('synchronous_commit') NOT IN ('off', 'local')
)
SELECT count(*) FROM pg_stat_replication AS r
WHERE NOT EXISTS (SELECT FROM synchronous WHERE name IN ('*', lower(r.application_name)))
	-- Backups and subscribers are never promoted.
	AND application_name NOT IN ('pg_basebackup', 'pg_receivewal', 'barman_receive_wal', 'barman_streaming_backup')
	AND NOT EXISTS (SELECT FROM pg_replication_slots WHERE active_pid = r.pid AND slot_type = 'logical')

-- name: identity
SELECT format('system %s, database %s',
	(SELECT system_identifier FROM pg_control_system()),
	(SELECT oid FROM pg_database WHERE datname = current_database()))

-- name: place
-- A standby that is promoted has another timeline, and a dump that is restored has other tables.
SELECT format('system %s, timeline %s, database %s, table %s',
	(SELECT system_identifier FROM pg_control_system()),
	CASE WHEN NOT pg_is_in_recovery() THEN left(pg_walfile_name(pg_current_wal_lsn()), 8) END,
	(SELECT oid FROM pg_database WHERE datname = current_database()),
	(SELECT max(oid) FROM pg_class WHERE relname = 'schema_version'))
