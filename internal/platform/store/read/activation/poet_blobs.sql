SELECT ref, octet_length(blob), substring(blob FROM $2 FOR $3)
FROM activation.poet_proofs
WHERE ref = ANY ($1::bytea[])
