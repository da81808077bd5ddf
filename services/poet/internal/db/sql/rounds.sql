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

-- name: nth_last_proved
SELECT round FROM proofs WHERE round < @before ORDER BY round DESC OFFSET @newer LIMIT 1

-- name: delete_rounds
-- A round goes together with its proof, or the worker would take it for unproved. A locked round is being deleted by
-- another replica.
WITH deleted AS (
	DELETE FROM rounds
	WHERE round IN (SELECT round FROM rounds WHERE round < @before FOR UPDATE SKIP LOCKED)
	RETURNING round
), their_registrations AS (
	DELETE FROM registrations WHERE round IN (SELECT round FROM deleted)
), their_newcomers AS (
	DELETE FROM newcomers WHERE round IN (SELECT round FROM deleted)
), their_pieces AS (
	DELETE FROM proof_pieces WHERE round IN (SELECT round FROM deleted)
)
DELETE FROM proofs WHERE round IN (SELECT round FROM deleted)
