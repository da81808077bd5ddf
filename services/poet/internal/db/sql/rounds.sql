-- name: open_round
INSERT INTO rounds (round) VALUES ($1) ON CONFLICT DO NOTHING

-- name: closed
SELECT round > $1 OR closed_at IS NOT NULL FROM rounds WHERE round IN ($1, $1 + 1)
ORDER BY round LIMIT 1

-- name: unproved
SELECT r.round FROM rounds r LEFT JOIN proofs p USING (round)
WHERE r.closed_at IS NOT NULL AND r.skipped IS NULL AND p.round IS NULL ORDER BY r.round

-- name: reopen_rounds
UPDATE rounds SET skipped = NULL, closed_at = CASE WHEN round < $1 THEN clock.now() END
WHERE round < $1 AND closed_at IS NULL OR round >= $1 - 1 AND skipped = $2

-- name: skip_round
UPDATE rounds SET skipped = $2 WHERE round = $1
