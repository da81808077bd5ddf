SELECT layer, aggregated_hash
FROM consensus.layers
WHERE layer = ANY ($1::bigint[]) AND aggregated_hash IS NOT NULL
