-- name: from
-- Without such events, it returns one row with the seq 0, which follows the newest event.
SELECT coalesce(seq, 0), coalesce(previous, last_seq), body
FROM events.head
LEFT JOIN (SELECT seq, previous, body FROM events.feed WHERE seq >= $1 ORDER BY seq LIMIT $2) AS found ON true
ORDER BY seq

-- name: last
SELECT last_seq FROM events.head

-- name: recent
SELECT coalesce((SELECT seq FROM events.feed ORDER BY seq DESC OFFSET $1::bigint - 1 LIMIT 1), 0)
