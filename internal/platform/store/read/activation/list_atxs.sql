SELECT a.id, a.node_id, a.publish_epoch, a.coinbase, a.weight, a.base_height, a.tick_count, a.effective_units
FROM (
	SELECT id, publish_epoch
	FROM activation.atxs
	WHERE publish_epoch BETWEEN $1 AND $2
		AND ($3::bytea[] IS NULL OR id = ANY ($3))
		AND ($4::bytea[] IS NULL OR node_id = ANY ($4))
		AND ($5::bytea IS NULL OR coinbase = $5)
		AND ($6::bigint IS NULL OR (publish_epoch, id) > ($6, $7::bytea))
	ORDER BY publish_epoch, id
	LIMIT $8 OFFSET $9
) AS k
JOIN activation.atxs a USING (id)
ORDER BY a.publish_epoch, a.id
