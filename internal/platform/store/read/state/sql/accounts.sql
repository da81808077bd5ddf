-- name: account_versions
SELECT address, layer, balance, next_nonce, template, state
FROM state.accounts
WHERE layer BETWEEN $1 AND $2
ORDER BY layer, address

-- name: accounts_at
SELECT a.address, a.layer, a.balance, a.next_nonce, a.template, a.state
FROM unnest($1::bytea[]) AS k (address)
CROSS JOIN LATERAL (
	SELECT address, layer, balance, next_nonce, template, state
	FROM state.accounts
	WHERE address = k.address AND layer <= $2
	ORDER BY layer DESC
	LIMIT 1
) AS a

-- name: all_accounts_at
SELECT DISTINCT ON (address) address, layer, balance, next_nonce, template, state
FROM state.accounts
WHERE layer <= $1
ORDER BY address, layer DESC

-- name: checkpoint_versions
SELECT address, layer, balance, next_nonce, template, state
FROM state.accounts
WHERE layer <= $1
ORDER BY address, layer

-- name: count_late_accounts
SELECT count(DISTINCT address) FROM state.accounts WHERE layer > $1

-- name: list_late_accounts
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

-- name: list_moment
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

-- name: list_accounts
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
