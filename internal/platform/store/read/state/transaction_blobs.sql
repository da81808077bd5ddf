SELECT id, octet_length(raw), substring(raw FROM $2 FOR $3)
FROM state.transactions
WHERE id = ANY ($1::bytea[])
