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
