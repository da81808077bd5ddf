SELECT a.address, a.layer, a.balance, a.next_nonce, a.template, a.state
FROM (
	SELECT address, max(layer) AS layer
	FROM state.accounts
	WHERE layer > $1
	GROUP BY address
	ORDER BY max(layer) DESC, address
	LIMIT $2 OFFSET $3
) AS k
JOIN state.accounts a USING (address, layer)
ORDER BY a.layer DESC, a.address
