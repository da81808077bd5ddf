SELECT r.coinbase, sum(r.total_reward)::bigint
FROM state.rewards AS r JOIN activation.steps USING (node_id)
WHERE r.layer BETWEEN $1 AND $2
GROUP BY r.coinbase
