-- name: earned
SELECT coalesce(sum(total_reward), 0)::bigint
FROM state.rewards
WHERE substr(node_id, 1, 3) = substr($1::bytea, 1, 3) AND node_id = $1 AND layer BETWEEN $2::bigint AND $3::bigint

-- name: list_rewards_asc
-- The filters are arrays, and lead the order, so that only their own index returns the rows in order. With an
-- equality the planner may read all rewards by layer until it has found enough of a coinbase.
SELECT layer, total_reward, layer_reward, coinbase, node_id
FROM state.rewards
WHERE layer BETWEEN @from::bigint AND @to::bigint
	AND (@coinbase::bytea IS NULL OR coinbase = ANY (ARRAY[@coinbase]))
	AND (@node::bytea IS NULL OR substr(node_id, 1, 3) = ANY (ARRAY[substr(@node, 1, 3)]) AND node_id = @node)
	AND (@after_layer::bigint IS NULL OR layer >= @after_layer
		AND (layer, coinbase, node_id) > (@after_layer, @after_coinbase::bytea, @after_node::bytea))
ORDER BY CASE WHEN @coinbase IS NOT NULL THEN coinbase WHEN @node IS NOT NULL THEN substr(node_id, 1, 3) END,
	layer, coinbase, node_id
LIMIT @limit OFFSET @offset

-- name: list_rewards_desc
SELECT layer, total_reward, layer_reward, coinbase, node_id
FROM state.rewards
WHERE layer BETWEEN @from::bigint AND @to::bigint
	AND (@coinbase::bytea IS NULL OR coinbase = ANY (ARRAY[@coinbase]))
	AND (@node::bytea IS NULL OR substr(node_id, 1, 3) = ANY (ARRAY[substr(@node, 1, 3)]) AND node_id = @node)
	AND (@after_layer::bigint IS NULL OR layer <= @after_layer
		AND (layer, coinbase, node_id) < (@after_layer, @after_coinbase::bytea, @after_node::bytea))
ORDER BY CASE WHEN @coinbase IS NOT NULL THEN coinbase WHEN @node IS NOT NULL THEN substr(node_id, 1, 3) END DESC,
	layer DESC, coinbase DESC, node_id DESC
LIMIT @limit OFFSET @offset

-- name: local_earnings
-- The identities are those of local_identities, so that the sums agree with an export.
SELECT s.node_id, r.coinbase, r.amount::bigint
FROM (SELECT node_id FROM activation.steps UNION SELECT node_id FROM activation.signing_records) AS s, LATERAL (
	SELECT coinbase, sum(total_reward) AS amount
	FROM state.rewards
	WHERE substr(node_id, 1, 3) = substr(s.node_id, 1, 3) AND node_id = s.node_id
		AND layer BETWEEN $1::bigint AND $2::bigint
	GROUP BY coinbase
) AS r

-- name: rewards_between
SELECT layer, total_reward, layer_reward, coinbase, node_id
FROM state.rewards
WHERE layer BETWEEN $1::bigint AND $2::bigint
ORDER BY layer, node_id

-- name: last_rewards
SELECT s.node_id, r.layer, r.total_reward
FROM activation.steps AS s, LATERAL (
	SELECT layer, total_reward
	FROM state.rewards
	WHERE substr(node_id, 1, 3) = substr(s.node_id, 1, 3) AND node_id = s.node_id
	ORDER BY layer DESC
	LIMIT 1
) AS r

-- name: rewards_of_identities
-- OFFSET 0 makes the planner look up each identity in its index, instead of reading all rewards of these layers.
SELECT r.layer, r.total_reward, r.layer_reward, r.coinbase, r.node_id
FROM unnest($1::bytea[]) AS wanted (node_id), LATERAL (
	SELECT layer, total_reward, layer_reward, coinbase, node_id
	FROM state.rewards
	WHERE substr(node_id, 1, 3) = substr(wanted.node_id, 1, 3) AND node_id = wanted.node_id
		AND layer BETWEEN $2::bigint AND $3::bigint
	OFFSET 0
) AS r
ORDER BY r.layer, r.coinbase, r.node_id

-- name: local_identities
SELECT node_id FROM activation.steps
UNION
SELECT node_id FROM activation.signing_records
