SELECT id FROM state.transactions
WHERE principal = $1 AND header IS NOT NULL
	AND (nonce # '-9223372036854775808'::bigint) >= ($2::bigint # '-9223372036854775808'::bigint)
ORDER BY nonce # '-9223372036854775808'::bigint
LIMIT $3
