SELECT l.layer,
	coalesce((SELECT max(layer) FROM state.accounts), -1) > l.layer,
	coalesce((SELECT max(layer) FROM state.results), -1) > l.layer,
	coalesce((
		SELECT hashtextextended(concat(layer, ' ', applied_block, ' ', state_root), seq)
		FROM state.layers
		ORDER BY seq DESC
		LIMIT 1
	), 0)
FROM state.listed l
