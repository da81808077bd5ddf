SELECT (SELECT input FROM tasks WHERE kind = 6 AND node_id = $1 AND state = 4 AND error <> 'cancelled' LIMIT 1)
