-- name: from
SELECT seq, previous, body FROM events.feed WHERE seq >= $1 ORDER BY seq LIMIT $2

-- name: last
SELECT last_seq FROM events.head

-- name: recent
SELECT coalesce((SELECT seq FROM events.feed ORDER BY seq DESC OFFSET $1::bigint - 1 LIMIT 1), 0)
