-- name: revert_accounts
DELETE FROM accounts WHERE layer > $1::bigint

-- name: revert_results
WITH reverted AS (DELETE FROM results WHERE layer > $1 RETURNING id)
INSERT INTO waiting SELECT id, claimed_principal(principal, raw) FROM reverted JOIN transactions USING (id)
ON CONFLICT DO NOTHING

-- name: revert_rewards
DELETE FROM rewards WHERE layer > $1::bigint
