INSERT INTO layers (layer, aggregated_hash)
SELECT * FROM unnest($1::bigint[], $2::bytea[])
ON CONFLICT (layer) DO UPDATE SET aggregated_hash = excluded.aggregated_hash
WHERE layers.aggregated_hash IS DISTINCT FROM excluded.aggregated_hash
