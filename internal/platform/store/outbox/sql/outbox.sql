-- name: add
INSERT INTO outbox (subject, body, traceparent)
SELECT subject, body, $3::text
FROM unnest($1::text[], $2::bytea[]) WITH ORDINALITY AS m (subject, body, n)
ORDER BY n

-- name: move_events
-- It is one statement, so no frozen process can hold the lock of the feed.
WITH moved AS (
	DELETE FROM outbox
	WHERE id = ANY (ARRAY(SELECT id FROM outbox WHERE subject LIKE 'events.%' ORDER BY id LIMIT $1 FOR UPDATE))
	RETURNING id, body
)
SELECT coalesce(events.append(array_agg(body ORDER BY id)), 0) FROM moved

-- name: gossip
SELECT id, subject, body, traceparent FROM outbox WHERE subject LIKE 'gossip.%' ORDER BY id LIMIT $1

-- name: delete
DELETE FROM outbox WHERE id = ANY ($1)

-- name: expire_gossip
DELETE FROM outbox WHERE subject LIKE 'gossip.%' AND created_at < clock.now() - make_interval(secs => $1)

-- name: pending
SELECT count(*), coalesce(extract(epoch FROM min(created_at)) * 1e6, 0)::bigint FROM outbox

-- name: discard
DELETE FROM outbox
