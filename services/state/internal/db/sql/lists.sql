-- name: behind
SELECT coalesce((SELECT max(layer) FROM layers) > (SELECT layer FROM listed), false)

-- name: list_accounts
INSERT INTO newest AS n (address, layer)
SELECT address, max(layer)
FROM accounts
WHERE layer > $1::bigint AND layer <= $2::bigint
GROUP BY address
ORDER BY address
ON CONFLICT (address) DO UPDATE SET layer = excluded.layer

-- name: list_rewards
-- It counts from each coinbase's last count, which is an older one after a revert. The layer -1 stands for all
-- rewards before the range. The result does not depend on how the layers are divided into ranges.
WITH paid AS (
	SELECT coalesce(coinbase, '') AS coinbase, layer, count(*) AS rewards
	FROM rewards
	WHERE layer > $1::bigint AND layer <= $2::bigint
	GROUP BY layer, ROLLUP (coinbase)
), earlier AS (
	SELECT c.coinbase, -1 AS layer, coalesce(last.rewards, 0) + CASE c.coinbase
		WHEN '' THEN (SELECT count(*) FROM rewards WHERE layer > coalesce(last.layer, -1) AND layer <= $1)
		ELSE (SELECT count(*) FROM rewards WHERE coinbase = c.coinbase AND layer > coalesce(last.layer, -1) AND layer <= $1)
	END AS rewards
	FROM (SELECT DISTINCT coinbase FROM paid) AS c
	LEFT JOIN LATERAL (
		SELECT layer, rewards FROM reward_counts WHERE coinbase = c.coinbase ORDER BY step DESC LIMIT 1
	) AS last ON true
), counted AS (
	SELECT coinbase, layer, (sum(rewards) OVER (PARTITION BY coinbase ORDER BY layer))::bigint AS rewards
	FROM (TABLE earlier UNION ALL TABLE paid) AS parts
)
INSERT INTO reward_counts (coinbase, layer, rewards)
SELECT coinbase, max(layer), max(rewards) FROM counted WHERE layer >= 0 GROUP BY coinbase, reward_step(rewards)
ON CONFLICT (coinbase, step) DO UPDATE SET layer = excluded.layer, rewards = excluded.rewards

-- name: list_executed
DELETE FROM waiting w USING results r WHERE r.id = w.id AND r.layer > $1 AND r.layer <= $2

-- name: list_touches
INSERT INTO touches (address, layer, id)
SELECT DISTINCT address, layer, id
FROM results, unnest(addresses) AS address
WHERE layer > $1 AND layer <= $2
ORDER BY address, layer, id

-- name: lock_listed
SELECT layer FROM listed FOR UPDATE

-- name: next_listed
SELECT coalesce(max(layer), -1) FROM (SELECT layer FROM layers WHERE layer > $1 ORDER BY layer LIMIT $2) AS n

-- name: revert_listed
UPDATE listed SET layer = least(layer, $1)

-- name: revert_newest
-- With an equality on the address, the planner could search all versions by their layer.
WITH gone AS (DELETE FROM newest WHERE layer > $1::bigint RETURNING address)
INSERT INTO newest (address, layer)
SELECT address, layer
FROM gone
CROSS JOIN LATERAL (
	SELECT a.layer
	FROM accounts a
	WHERE a.address >= gone.address AND (a.address, a.layer) <= (gone.address, $1)
	ORDER BY a.address DESC, a.layer DESC
	LIMIT 1
) AS left_over

-- name: revert_reward_counts
DELETE FROM reward_counts
WHERE layer > $1::bigint AND coinbase = ANY (ARRAY(SELECT coinbase FROM rewards WHERE layer > $1 UNION SELECT ''))

-- name: revert_touches
DELETE FROM touches t
USING (SELECT unnest(addresses) AS address, layer, id FROM results WHERE layer > $1) AS r
WHERE t.address = r.address AND t.layer = r.layer AND t.id = r.id

-- name: set_listed
UPDATE listed SET layer = $1

-- name: listed
SELECT layer FROM listed
