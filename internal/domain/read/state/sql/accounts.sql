-- name: account_versions
SELECT address, layer, balance, next_nonce, template, state
FROM state.accounts
WHERE layer BETWEEN $1::bigint AND $2::bigint
ORDER BY layer, address

-- name: accounts_at
-- With an equality on the address, the planner could search all versions by their layer.
SELECT a.address, a.layer, a.balance, a.next_nonce, a.template, a.state
FROM unnest($1::bytea[]) AS k (address)
CROSS JOIN LATERAL (
	SELECT address, layer, balance, next_nonce, template, state
	FROM state.accounts
	WHERE address >= k.address AND (address, layer) <= (k.address, $2::bigint)
	ORDER BY address DESC, layer DESC
	LIMIT 1
) AS a

-- name: all_accounts_at
-- It steps from address to address, so that the number of versions does not matter.
WITH RECURSIVE k (address) AS (
	(SELECT address FROM state.accounts ORDER BY address LIMIT 1)
	UNION ALL
	SELECT (SELECT address FROM state.accounts WHERE address > k.address ORDER BY address LIMIT 1)
	FROM k
	WHERE k.address IS NOT NULL
)
SELECT a.address, a.layer, a.balance, a.next_nonce, a.template, a.state
FROM k
CROSS JOIN LATERAL (
	SELECT * FROM state.accounts
	WHERE address >= k.address AND (address, layer) <= (k.address, $1::bigint)
	ORDER BY address DESC, layer DESC
	LIMIT 1
) AS a
LIMIT $2

-- name: checkpoint_versions
SELECT address, layer, balance, next_nonce, template, state
FROM state.accounts
WHERE layer <= $1::bigint
ORDER BY address, layer

-- name: count_late_accounts
SELECT count(DISTINCT address) FROM state.accounts WHERE layer > $1::bigint

-- name: list_late_accounts
SELECT a.address, a.layer, a.balance, a.next_nonce, a.template, a.state
FROM (
	SELECT address, max(layer) AS layer
	FROM state.accounts
	WHERE layer > $1::bigint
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
	WHERE (@unchanged_after::bigint IS NULL
			OR address NOT IN (SELECT address FROM state.accounts WHERE layer > @unchanged_after))
		AND (@after_layer::bigint IS NULL
			OR (layer <= @after_layer AND (layer < @after_layer OR address > @after_address::bytea)))
	ORDER BY layer DESC, address
	LIMIT @limit OFFSET @offset
) AS k
JOIN state.accounts a USING (address, layer)
ORDER BY a.layer DESC, a.address

-- name: accounts_with_prefix
-- It finds the first and the last, and so reads none of the many versions between them.
(SELECT address FROM state.accounts WHERE address BETWEEN $1 AND $2 ORDER BY address LIMIT 1)
UNION
(SELECT address FROM state.accounts WHERE address BETWEEN $1 AND $2 ORDER BY address DESC LIMIT 1)
