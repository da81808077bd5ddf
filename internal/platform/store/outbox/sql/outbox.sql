-- name: unsent
SELECT id, subject, body, traceparent FROM outbox
WHERE sent_at IS NULL AND id > $1 AND (subject = ANY ($2)) <> $4 ORDER BY id LIMIT $3

-- name: mark_sent
UPDATE outbox SET sent_at = clock.now() WHERE id = ANY($1)

-- name: add
INSERT INTO outbox (subject, body, traceparent)
SELECT subject, body, $3::text
FROM unnest($1::text[], $2::bytea[]) WITH ORDINALITY AS m (subject, body, n)
ORDER BY n

-- name: pending
SELECT count(*), coalesce(extract(epoch FROM min(created_at)) * 1e6, 0)::bigint
FROM outbox WHERE sent_at IS NULL

-- name: prune
DELETE FROM outbox WHERE sent_at < clock.now() - make_interval(secs => $1)

-- name: discard
DELETE FROM outbox WHERE sent_at IS NULL
