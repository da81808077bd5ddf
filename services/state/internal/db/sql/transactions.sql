-- name: all_pending
SELECT t.id, t.header, t.received, t.submitted
FROM waiting
JOIN transactions t USING (id)
WHERE t.header IS NOT NULL AND NOT EXISTS (SELECT FROM results r WHERE r.id = t.id)

-- name: load_transactions
SELECT t.id, t.raw, t.header IS NOT NULL, EXISTS (SELECT FROM results r WHERE r.id = t.id)
FROM transactions t
WHERE t.id = ANY ($1::bytea[])

-- name: pending_of
-- Nonces are unsigned. Flipping the sign bit with # makes bigint order them rightly.
-- The planner takes a third of an account's transactions for pending. Without the order and OFFSET 0, it would read
-- all transactions and results for an account that has many.
SELECT t.id, t.header, t.received, t.submitted
FROM unnest($1::bytea[], $2::bigint[]) AS k (principal, nonce)
CROSS JOIN LATERAL (
	SELECT id, header, received, submitted
	FROM transactions
	WHERE principal = k.principal AND header IS NOT NULL
		AND (nonce # '-9223372036854775808'::bigint) >= (k.nonce # '-9223372036854775808'::bigint)
	ORDER BY nonce # '-9223372036854775808'::bigint
) AS t
WHERE NOT EXISTS (SELECT FROM results r WHERE r.id = t.id OFFSET 0)

-- name: reverted_without_header
SELECT r.id, r.header
FROM results r
JOIN transactions t ON t.id = r.id
WHERE r.layer > $1 AND t.header IS NULL

-- name: set_headers
UPDATE transactions t
SET header = n.header, principal = n.principal, nonce = n.nonce
FROM unnest($1::bytea[], $2::bytea[], $3::bytea[], $4::bigint[]) AS n (id, header, principal, nonce)
WHERE t.id = n.id AND t.header IS NULL

-- name: store_transactions
INSERT INTO transactions AS t (id, raw, received, submitted, header, principal, nonce)
SELECT * FROM unnest(@ids::bytea[], @raw::bytea[], @received::bigint[], @submitted::boolean[],
	@headers::bytea[], @principals::bytea[], @nonces::bigint[])
ON CONFLICT (id) DO UPDATE
SET header = excluded.header, principal = excluded.principal, nonce = excluded.nonce,
	submitted = t.submitted OR excluded.submitted
WHERE t.header IS NULL AND excluded.header IS NOT NULL
RETURNING t.id

-- name: transaction_states
SELECT t.id, t.header IS NOT NULL, t.submitted, EXISTS (SELECT FROM results r WHERE r.id = t.id)
FROM transactions t
WHERE t.id = ANY ($1::bytea[])

-- name: surplus_transactions
-- The transactions that no block includes, except the newest $1. At most a million are listed at a time.
-- It marks the others, so that no later sweep reads them. Waiting for a lock could deadlock with list_executed.
WITH included AS (
	SELECT id
	FROM waiting w
	WHERE NOT in_block AND EXISTS (SELECT FROM block_transactions b WHERE b.id = w.id OFFSET 0)
	FOR UPDATE SKIP LOCKED
), marked AS (
	UPDATE waiting SET in_block = true WHERE id = ANY (ARRAY(TABLE included))
)
SELECT t.id
FROM waiting w
JOIN transactions t USING (id)
WHERE NOT w.in_block
	AND NOT EXISTS (SELECT FROM results r WHERE r.id = t.id)
	AND NOT EXISTS (SELECT FROM block_transactions b WHERE b.id = t.id)
ORDER BY t.received DESC
OFFSET $1
LIMIT 1000000

-- name: delete_unexecuted
-- The conditions are checked again, because a block may have arrived since the transactions were listed.
WITH deleted AS (
	DELETE FROM transactions t
	WHERE t.id = ANY ($1::bytea[])
		AND NOT EXISTS (SELECT FROM results r WHERE r.id = t.id)
		AND NOT EXISTS (SELECT FROM block_transactions b WHERE b.id = t.id)
	RETURNING t.id
), forgotten AS (
	DELETE FROM waiting
	WHERE id IN (SELECT id FROM deleted)
)
SELECT count(*) FROM deleted

-- name: await_writers
-- Each writer has a shared lock on the lease, from its fence until its commit is visible.
SELECT FROM lease FOR NO KEY UPDATE
