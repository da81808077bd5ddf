SELECT coalesce((
	SELECT hashtextextended(concat(node_id, ' ', received), seq)
	FROM activation.malicious
	ORDER BY seq DESC
	LIMIT 1
), 0)
