SELECT coalesce(sum(total_reward), 0)::bigint FROM state.rewards WHERE node_id = $1 AND layer BETWEEN $2 AND $3
