-- name: count_rewards_of_coinbase
SELECT count(*)
FROM state.rewards
WHERE coinbase = $1

-- name: earned
SELECT coalesce(sum(total_reward), 0)::bigint FROM state.rewards WHERE node_id = $1 AND layer BETWEEN $2 AND $3

-- name: list_rewards_asc
SELECT r.layer, r.total_reward, r.layer_reward, r.coinbase, r.node_id
FROM (
	SELECT layer, coinbase, node_id
	FROM state.rewards
	WHERE layer BETWEEN $1 AND $2
		AND ($3::bytea IS NULL OR coinbase = $3)
		AND ($4::bytea IS NULL OR node_id = $4)
		AND ($5::bigint IS NULL OR (layer, coinbase, node_id) > ($5, $6::bytea, $7::bytea))
	ORDER BY layer, coinbase, node_id
	LIMIT $8 OFFSET $9
) AS k
JOIN state.rewards r USING (node_id, layer)
ORDER BY r.layer, r.coinbase, r.node_id

-- name: list_rewards_desc
SELECT r.layer, r.total_reward, r.layer_reward, r.coinbase, r.node_id
FROM (
	SELECT layer, coinbase, node_id
	FROM state.rewards
	WHERE layer BETWEEN $1 AND $2
		AND ($3::bytea IS NULL OR coinbase = $3)
		AND ($4::bytea IS NULL OR node_id = $4)
		AND ($5::bigint IS NULL OR (layer, coinbase, node_id) < ($5, $6::bytea, $7::bytea))
	ORDER BY layer DESC, coinbase DESC, node_id DESC
	LIMIT $8 OFFSET $9
) AS k
JOIN state.rewards r USING (node_id, layer)
ORDER BY r.layer DESC, r.coinbase DESC, r.node_id DESC

-- name: local_earnings
SELECT r.coinbase, sum(r.total_reward)::bigint
FROM state.rewards AS r JOIN activation.steps USING (node_id)
WHERE r.layer BETWEEN $1 AND $2
GROUP BY r.coinbase

-- name: rewards_between
SELECT layer, total_reward, layer_reward, coinbase, node_id
FROM state.rewards
WHERE layer BETWEEN $1 AND $2
ORDER BY layer, node_id

-- name: rewards_page_of_coinbase
SELECT r.layer, r.total_reward, r.layer_reward, r.coinbase, r.node_id
FROM (
	SELECT layer, node_id
	FROM state.rewards
	WHERE coinbase = $1
	ORDER BY layer, node_id
	OFFSET $2
	LIMIT $3
) AS k
JOIN state.rewards r USING (node_id, layer)
ORDER BY r.layer, r.node_id

-- name: last_rewards
SELECT s.node_id, r.layer, r.total_reward
FROM activation.steps AS s,
	LATERAL (SELECT layer, total_reward FROM state.rewards WHERE node_id = s.node_id ORDER BY layer DESC LIMIT 1) AS r
