SELECT k.layer, coalesce(c.processed, false), c.aggregated_hash, s.applied_block, s.state_root, k.has_block
FROM (
	SELECT l.layer, b.layer IS NOT NULL AS has_block
	FROM (
		(SELECT layer FROM consensus.layers WHERE layer BETWEEN $1 AND $2 ORDER BY layer DESC LIMIT $3::bigint + $4::bigint)
		UNION
		(SELECT layer FROM state.layers WHERE layer BETWEEN $1 AND $2 ORDER BY layer DESC LIMIT $3::bigint + $4::bigint)
		ORDER BY layer DESC
		LIMIT $3::bigint + $4::bigint
	) AS l
	LEFT JOIN (SELECT layer FROM state.blocks WHERE layer BETWEEN $1 AND $2 ORDER BY layer DESC) AS b USING (layer)
	ORDER BY l.layer DESC
	LIMIT $3 OFFSET $4
) AS k
LEFT JOIN consensus.layers c USING (layer)
LEFT JOIN state.layers s USING (layer)
ORDER BY k.layer DESC
