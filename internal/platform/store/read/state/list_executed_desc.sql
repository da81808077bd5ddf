SELECT t.id, t.raw, t.received, r.header, r.result
FROM (
	SELECT id, layer
	FROM state.results
	WHERE layer BETWEEN $1 AND $2
		AND ($3::bytea IS NULL OR addresses @> ARRAY[$3::bytea])
		AND ($4::bigint IS NULL OR (layer <= $4 AND (layer < $4 OR id > $5::bytea)))
	ORDER BY layer DESC, id
	LIMIT $6 OFFSET $7
) AS k
JOIN state.results r USING (layer, id)
JOIN state.transactions t USING (id)
ORDER BY k.layer DESC, k.id
