-- name: settings
SELECT name, setting, source FROM pg_settings WHERE name = ANY ($1::text[])

-- name: configure
SELECT pg_backend_pid(), count(set_config(name, value, false)) FROM unnest($1::text[], $2::text[]) AS s (name, value)

-- name: terminate_frozen
-- All sessions of a pool have the same application_name. The server sets state_change, so this reads its own clock.
WITH sessions AS (
	SELECT pid, application_name AS pool, state_change, wait_event_type FROM pg_stat_activity
	WHERE datname = current_database() AND usename = session_user AND application_name LIKE '% #%'
), blockers AS (
	SELECT unnest(pg_blocking_pids(pid)) AS pid FROM sessions
	WHERE wait_event_type = 'Lock' AND pool = current_setting('application_name')
), frozen AS (
	SELECT pool FROM sessions LEFT JOIN blockers USING (pid) GROUP BY pool
	HAVING count(blockers.pid) > 0 AND max(state_change) < now() - make_interval(secs => $1)
)
SELECT pg_terminate_backend(pid) FROM sessions JOIN frozen USING (pool)

-- name: is_superuser
SELECT rolsuper OR rolcreaterole FROM pg_roles WHERE rolname = session_user

-- name: backend
SELECT pg_backend_pid()
