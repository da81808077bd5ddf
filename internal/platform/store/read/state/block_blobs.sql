SELECT id, octet_length(blob), substring(blob FROM $2 FOR $3)
FROM state.blocks
WHERE id = ANY ($1::bytea[])
