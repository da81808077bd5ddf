SELECT m.seq, m.node_id, m.received, m.proof
FROM (
	SELECT node_id
	FROM activation.malicious
	WHERE ($1::bytea[] IS NULL OR node_id = ANY ($1))
		AND ($2::bytea IS NULL OR node_id > $2)
	ORDER BY node_id
	LIMIT $3 OFFSET $4
) AS k
JOIN activation.malicious m USING (node_id)
ORDER BY m.node_id
