SELECT s.node_id, r.layer, r.total_reward
FROM activation.steps AS s,
	LATERAL (SELECT layer, total_reward FROM state.rewards WHERE node_id = s.node_id ORDER BY layer DESC LIMIT 1) AS r
