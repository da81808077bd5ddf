SELECT id, octet_length(blob), substring(blob FROM $2 FOR $3)
FROM activation.atxs
WHERE id = ANY ($1::bytea[]) AND blob IS NOT NULL
