-- name: blocking_lock
-- The server sets waitstart and xact_start, so this reads its own clock.
WITH RECURSIVE locks AS (
	SELECT pid, locktype, relation, mode, granted, now() - waitstart AS waited FROM pg_locks
), sessions AS (
	SELECT pid, usename, application_name, query, now() - xact_start AS age,
		now() - query_start AS query_age, wait_event
	FROM pg_stat_activity
	WHERE datname = current_database()
), waiting_services AS (
	SELECT pid, usename, waited,
		-- A session that waits for a row waits for a transaction, and holds a lock on the tuple meanwhile.
		coalesce(relation, (SELECT min(relation) FROM locks WHERE pid = l.pid AND locktype = 'tuple')) AS relation,
		substring(query FROM '^-- name: (\w+)') AS statement
	FROM locks AS l
	JOIN sessions USING (pid)
	JOIN pg_roles ON rolname = usename
	WHERE waited > @wait::interval
		AND NOT rolsuper
		AND pg_has_role(rolname, @reader::name, 'MEMBER')
), chains AS (
	SELECT pid AS waiter, pid FROM waiting_services
	UNION
	SELECT waiter, unnest(pg_blocking_pids(pid)) FROM chains
), blocking AS (
	-- Only the end of a chain of waits is its cause.
	SELECT holder.pid, service.relation, service.statement, service.waited, '' AS commit_wait
	FROM chains
	JOIN sessions AS holder USING (pid)
	JOIN waiting_services AS service ON service.pid = chains.waiter
	WHERE holder.pid NOT IN (SELECT pid FROM locks WHERE NOT granted)
		AND (holder.usename IS DISTINCT FROM service.usename OR service.waited > @own_wait::interval)
	UNION ALL
	-- Statements with a short deadline are rarely seen waiting, so a lock on a whole table counts by itself.
	SELECT pid, relation, NULL, NULL, ''
	FROM locks
	JOIN sessions USING (pid)
	JOIN pg_class AS locked ON locked.oid = relation
	WHERE granted
		AND locktype = 'relation'
		AND mode IN ('ShareLock', 'ShareRowExclusiveLock', 'ExclusiveLock', 'AccessExclusiveLock')
		AND age > @table_lock_age::interval
		AND usename IS NOT NULL -- autovacuum has no user, and gives way
		AND locked.relnamespace IN (SELECT relnamespace FROM pg_class WHERE relname = 'schema_version')
	UNION ALL
	-- A commit waits for a standby, or for the disk. Large statements write to the WAL too, and may take long.
	SELECT pid, NULL, NULL, query_age, wait_event
	FROM sessions
	WHERE query_age > @wait::interval
		AND (wait_event = 'SyncRep' OR lower(wait_event) IN ('walsync', 'walwrite') AND lower(query) = 'commit')
)
SELECT pid,
	coalesce(relation::regclass::text, '') AS relation,
	coalesce(usename::text, '') AS usename,
	coalesce(application_name, '') AS application_name,
	coalesce(age, '0') AS age,
	coalesce(statement, '') AS statement,
	commit_wait
FROM blocking
JOIN sessions USING (pid)
-- A commit that waits keeps its locks, so it is the cause of other waits.
ORDER BY commit_wait = '', age DESC, waited DESC NULLS LAST, blocking.relation
LIMIT 1
