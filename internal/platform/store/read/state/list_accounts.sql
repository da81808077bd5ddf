SELECT a.address, a.layer, a.balance, a.next_nonce, a.template, a.state
FROM (
	SELECT address, layer
	FROM state.newest
	WHERE ($1::bigint IS NULL OR address NOT IN (SELECT address FROM state.accounts WHERE layer > $1))
		AND ($2::bigint IS NULL OR (layer <= $2 AND (layer < $2 OR address > $3::bytea)))
	ORDER BY layer DESC, address
	LIMIT $4 OFFSET $5
) AS k
JOIN state.accounts a USING (address, layer)
ORDER BY a.layer DESC, a.address
