-- name: renew_quiet_workers
-- A connection can be dead for some seconds before it is closed. So a worker that has left, and has not reported since
-- its last renewal, loses that time again.
WITH disconnected AS (
	UPDATE workers AS w
	SET seen = least(w.seen, clock.clock_timestamp() - make_interval(secs => @unnoticed_seconds))
	FROM unnest(@last_names::text[], @last_times::timestamptz[]) AS renewed (name, seen)
	WHERE (w.name, w.seen) = (renewed.name, renewed.seen)
		AND w.name NOT IN (SELECT unnest(@quiet::text[]))
)
UPDATE workers
SET seen = clock.clock_timestamp()
WHERE name = ANY (@quiet::text[])
RETURNING name, seen
