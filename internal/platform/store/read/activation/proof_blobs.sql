SELECT node_id, octet_length(proof), substring(proof FROM $2 FOR $3)
FROM activation.malicious
WHERE node_id = ANY ($1::bytea[])
