-- name: insert_poets
INSERT INTO poet_proofs (ref, leaves, statement, service_id, round_id, blob)
SELECT *
FROM unnest(@refs::bytea[], @leaves::bigint[], @statements::bytea[], @service_ids::bytea[], @round_ids::bytea[],
	@blobs::bytea[])
ON CONFLICT (ref) DO NOTHING

-- name: load_poets
SELECT ref, leaves, statement
FROM poet_proofs
WHERE ref = ANY ($1::bytea[])
