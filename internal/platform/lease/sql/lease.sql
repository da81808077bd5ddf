-- To avoid deadlocks, a statement locks holders before leases, and both in the order of their names. A condition on the
-- number of locked holders makes Postgres lock them first.

-- name: fence
SELECT FROM lease WHERE name = $1 AND term = $2 FOR SHARE

-- name: heartbeat
INSERT INTO lease_holders AS h (holder, expires_at)
VALUES (@holder, clock.clock_timestamp() + make_interval(secs => @ttl_seconds))
ON CONFLICT (holder) DO UPDATE
SET expires_at = clock.clock_timestamp() + make_interval(secs => @ttl_seconds),
	lapses = h.lapses + (h.expires_at <= clock.clock_timestamp())::integer
RETURNING revision::text

-- name: leases_of_holder
-- One statement reads the revision and the leases, so that they belong together.
SELECT coalesce((SELECT revision::text FROM lease_holders WHERE holder = $1), ''), array_agg(name), array_agg(term)
FROM lease
WHERE holder = $1
	AND released_at IS NULL

-- name: available
-- It predicts what acquire will get, so that a process that waits for leases locks nothing.
SELECT name
FROM unnest(@names::text[]) AS requested (name)
LEFT JOIN lease AS l USING (name)
WHERE l.holder IS NULL
	OR l.holder = @holder
	OR l.released_at <= clock.clock_timestamp() - make_interval(secs => @free_seconds)
	OR l.released_at IS NULL AND l.holder IN (
		SELECT holder
		FROM lease_holders
		WHERE expires_at <= clock.clock_timestamp() - make_interval(secs => @free_seconds))
ORDER BY name

-- name: acquire
-- The lock orders this statement with the heartbeat of an expired holder. If the heartbeat comes first, Postgres checks
-- the expiry again, and the holder keeps its leases. Otherwise the heartbeat waits, and returns a new revision.
WITH own_or_expired AS MATERIALIZED (
	SELECT holder
	FROM lease_holders
	WHERE holder = @holder
		OR expires_at <= clock.clock_timestamp() - make_interval(secs => @free_seconds)
			AND holder IN (SELECT holder FROM lease WHERE name = ANY (@names::text[]) AND released_at IS NULL)
	ORDER BY holder
	FOR NO KEY UPDATE
)
INSERT INTO lease AS l (name, term, holder)
SELECT name, 1, @holder
FROM unnest(@names::text[]) AS name
WHERE (SELECT count(*) FROM own_or_expired) > 0
ORDER BY name
ON CONFLICT (name) DO UPDATE
SET term = l.term + 1, holder = excluded.holder, released_at = NULL
WHERE l.holder = excluded.holder
	OR l.released_at <= clock.clock_timestamp() - make_interval(secs => @free_seconds)
	OR l.released_at IS NULL AND l.holder IN (SELECT holder FROM own_or_expired)
RETURNING name, term

-- name: release
WITH own AS MATERIALIZED (
	SELECT FROM lease_holders WHERE holder = @holder FOR NO KEY UPDATE
), held AS (
	SELECT name
	FROM unnest(@names::text[], @terms::bigint[]) AS resigned (name, term)
	JOIN lease AS l USING (name, term)
	WHERE l.holder = @holder
		AND (SELECT count(*) FROM own) > 0
	ORDER BY name
	FOR NO KEY UPDATE OF l
)
UPDATE lease
SET released_at = clock.clock_timestamp()
WHERE name = ANY (ARRAY(SELECT name FROM held))

-- name: forget_holders
DELETE FROM lease_holders
WHERE holder IN (
	SELECT holder
	FROM lease_holders AS h
	WHERE expires_at < clock.clock_timestamp() - interval '1 day'
		AND NOT EXISTS (SELECT FROM lease WHERE holder = h.holder)
	FOR UPDATE SKIP LOCKED)
