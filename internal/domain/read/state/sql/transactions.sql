-- name: results_between
SELECT id, header, result
FROM state.results
WHERE layer BETWEEN $1 AND $2
ORDER BY layer, id

-- name: overtaken_in
-- Nonces are unsigned. Flipping the sign bit with # makes bigint order them rightly.
-- The order and OFFSET 0 make Postgres read only the range of each account, and not its whole history.
SELECT passed.id
FROM state.accounts changed
CROSS JOIN LATERAL (
	SELECT next_nonce FROM state.accounts
	WHERE address = changed.address AND layer < changed.layer
	ORDER BY layer DESC
	LIMIT 1
) AS previous
CROSS JOIN LATERAL (
	SELECT t.id FROM state.transactions t
	WHERE t.principal = changed.address AND t.header IS NOT NULL
		AND (t.nonce # '-9223372036854775808'::bigint) >= (previous.next_nonce # '-9223372036854775808'::bigint)
		AND (t.nonce # '-9223372036854775808'::bigint) < (changed.next_nonce # '-9223372036854775808'::bigint)
		AND NOT EXISTS (SELECT FROM state.results r WHERE r.id = t.id OFFSET 0)
	ORDER BY t.nonce # '-9223372036854775808'::bigint
) AS passed
WHERE changed.layer = $1::bigint

-- name: pending_of
-- Nonces are unsigned. Flipping the sign bit with # makes bigint order them rightly.
SELECT id FROM state.transactions
WHERE principal = $1 AND header IS NOT NULL
	AND (nonce # '-9223372036854775808'::bigint) >= ($2::bigint # '-9223372036854775808'::bigint)
ORDER BY nonce # '-9223372036854775808'::bigint
LIMIT $3

-- name: listed_of_principal
-- It returns whole layers, because the order within a layer follows from the headers.
SELECT r.id, r.header, r.layer, 0::bigint
FROM (
	SELECT layer, id
	FROM state.touches
	WHERE address = $1 AND sent AND layer BETWEEN $2 AND $3
	ORDER BY layer
	FETCH FIRST $4 ROWS WITH TIES
) AS sent
CROSS JOIN LATERAL (SELECT id, header, layer FROM state.results WHERE id = sent.id LIMIT 1) AS r

-- name: unlisted_of_principal
-- The parts are the waiting transactions, and the executed ones of the layers that are not listed yet.
-- A header begins with the 24 bytes of its principal.
SELECT t.id, t.header, 0::bigint, t.received
FROM state.waiting w
CROSS JOIN LATERAL (SELECT id, header, received FROM state.transactions WHERE id = w.id LIMIT 1) AS t
WHERE w.principal = $1 AND t.header IS NOT NULL
	AND NOT EXISTS (SELECT FROM state.results r WHERE r.id = w.id OFFSET 0)
UNION ALL
SELECT r.id, r.header, r.layer, 0::bigint
FROM state.results r
WHERE r.layer > $4 AND r.layer BETWEEN $2 AND $3 AND substring(r.header FROM 1 FOR 24) = $1

-- name: transaction_blobs
SELECT id, octet_length(raw), substring(raw FROM $2 FOR $3)
FROM state.transactions
WHERE id = ANY ($1::bytea[])

-- name: transactions_by_id
SELECT t.id, t.raw, t.received, coalesce(r.header, t.header) AS header, r.result
FROM state.transactions t
LEFT JOIN state.results r ON r.id = t.id
WHERE t.id = ANY ($1::bytea[])

-- name: transactions_with_prefix
SELECT id FROM state.transactions WHERE id BETWEEN $1 AND $2 ORDER BY id LIMIT 16
