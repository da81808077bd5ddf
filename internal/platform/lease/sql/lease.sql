-- name: fence
SELECT FROM lease WHERE name = $1 AND term = $2 FOR SHARE

-- name: acquire
INSERT INTO lease AS l (name, term, holder, expires_at)
SELECT name, 1, $2, clock.clock_timestamp() + make_interval(secs => $3)
FROM unnest($1::text[]) AS name ORDER BY name
ON CONFLICT (name) DO UPDATE
SET term = l.term + 1, holder = excluded.holder, expires_at = excluded.expires_at
WHERE l.expires_at <= clock.clock_timestamp() - make_interval(secs => $4) OR l.holder = excluded.holder
RETURNING name, term

-- name: renew
WITH mine AS (
	SELECT l.name FROM lease l
	JOIN unnest($1::text[], $2::bigint[]) AS h (name, term) USING (name, term)
	WHERE l.holder = $3 ORDER BY l.name FOR UPDATE OF l
)
UPDATE lease l SET expires_at = clock.clock_timestamp() + make_interval(secs => $4)
FROM mine WHERE l.name = mine.name
RETURNING l.name, l.term

-- name: release
UPDATE lease l SET expires_at = clock.clock_timestamp()
FROM unnest($1::text[], $2::bigint[]) AS h (name, term)
WHERE l.name = h.name AND l.term = h.term AND l.holder = $3
