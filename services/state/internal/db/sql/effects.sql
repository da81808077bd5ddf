-- name: revert_accounts
DELETE FROM accounts WHERE layer > $1

-- name: revert_results
DELETE FROM results WHERE layer > $1

-- name: revert_rewards
DELETE FROM rewards WHERE layer > $1
