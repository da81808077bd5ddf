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

-- name: lock_fetched_poets
-- Without the lock, an eviction would not count the proofs that a concurrent transaction inserts.
INSERT INTO locks VALUES ('fetched poets') ON CONFLICT (name) DO UPDATE SET name = excluded.name WHERE false

-- name: insert_fetched_poets
-- A proof that was stored before keeps its state, because an ATX may name it.
WITH new AS (
	INSERT INTO poet_proofs (ref, leaves, statement, service_id, round_id, blob)
	SELECT *
	FROM unnest(@refs::bytea[], @leaves::bigint[], @statements::bytea[], @service_ids::bytea[], @round_ids::bytea[],
		@blobs::bytea[])
	ON CONFLICT (ref) DO NOTHING
	RETURNING ref, length(blob) AS bytes
)
INSERT INTO unclaimed_poets (ref, bytes)
SELECT ref, bytes FROM new
ON CONFLICT (ref) DO NOTHING

-- name: evict_poets
-- Deletes the oldest unclaimed proofs until the others have at most $1 bytes. A locked row is being claimed.
WITH sizes AS (
	SELECT ref, sum(bytes) OVER (ORDER BY seq DESC) AS bytes_since
	FROM unclaimed_poets
), surplus AS (
	SELECT ref
	FROM unclaimed_poets
	WHERE ref IN (SELECT ref FROM sizes WHERE bytes_since > $1)
	FOR UPDATE SKIP LOCKED
), evicted AS (
	DELETE FROM unclaimed_poets
	WHERE ref IN (SELECT ref FROM surplus)
	RETURNING ref
)
DELETE FROM poet_proofs
WHERE ref IN (SELECT ref FROM evicted)

-- name: claim_poets
DELETE FROM unclaimed_poets
WHERE ref = ANY ($1::bytea[])

-- name: all_poets_stored
SELECT NOT EXISTS (
	SELECT
	FROM unnest($1::bytea[]) AS named (ref)
	WHERE NOT EXISTS (SELECT FROM poet_proofs p WHERE p.ref = named.ref)
)
