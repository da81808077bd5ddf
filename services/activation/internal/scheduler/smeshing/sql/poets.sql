-- name: load_certificate
-- Loading records that the PoET $2 uses the certificate, so that save_certificate for another PoET does not delete it.
WITH used AS (
	UPDATE certificates
	SET poets = poets || $2::text
	WHERE node_id = $1 AND certifier = $3 AND NOT $2 = ANY (poets)
)
SELECT data, signature
FROM certificates
WHERE node_id = $1 AND certifier = $3

-- name: save_certificate
-- The PoET stops using the certificates of other certifiers, and a certificate that no PoET uses is deleted. So a PoET
-- that keeps changing its certifier does not add rows.
WITH unused AS (
	DELETE FROM certificates
	WHERE node_id = @node_id AND certifier <> @certifier AND poets = ARRAY[@poet::text]
), used_by_others AS (
	UPDATE certificates
	SET poets = array_remove(poets, @poet)
	WHERE node_id = @node_id AND certifier <> @certifier AND @poet = ANY (poets) AND cardinality(poets) > 1
)
INSERT INTO certificates AS c (node_id, poets, certifier, data, signature)
VALUES (@node_id, ARRAY[@poet], @certifier, @data, @signature)
ON CONFLICT (node_id, certifier) DO UPDATE
SET data = excluded.data, signature = excluded.signature,
	poets = CASE WHEN NOT @poet = ANY (c.poets) THEN c.poets || @poet ELSE c.poets END

-- name: lock_holder
-- This is lock_holders for one identity. Postgres plans lock_holders anew for each call, which would take longer than
-- the whole transaction.
SELECT true FROM lease
WHERE name = $2 AND term = $3 AND NOT EXISTS (SELECT FROM signing_records WHERE state = 'retired' AND node_id = $1)
FOR SHARE

-- name: lock_holders
-- Selects the indices, from 0, of the identities whose leases still have these terms, and that are not retired.
SELECT n.ordinal - 1
FROM unnest($1::bytea[], $2::text[], $3::bigint[]) WITH ORDINALITY AS n (node_id, name, term, ordinal)
JOIN lease AS l USING (name, term)
WHERE NOT EXISTS (SELECT FROM signing_records AS r WHERE r.state = 'retired' AND r.node_id = n.node_id)
ORDER BY name
FOR SHARE OF l

-- name: save_registrations
INSERT INTO registrations (node_id, poet, poet_key, challenge, round, round_end)
SELECT *
FROM unnest(@node_ids::bytea[], @poets::text[], @poet_keys::bytea[], @challenges::bytea[], @rounds::text[],
	@round_ends::bigint[])
ON CONFLICT (node_id, poet) DO UPDATE
SET poet_key = excluded.poet_key, challenge = excluded.challenge, round = excluded.round, round_end = excluded.round_end

-- name: ticks
SELECT coalesce(max(tick_count), 0) FROM atxs WHERE id = $1

-- name: choose_proof
-- All identities insert the same rounds. They do so in the same order, which prevents deadlocks.
WITH compared AS (
	INSERT INTO poet_rounds (publish_epoch, poet, ticks)
	SELECT @publish_epoch, poet, ticks
	FROM unnest(@fetched_poets::text[], @fetched_ticks::bigint[]) AS r (poet, ticks)
	ORDER BY poet
	ON CONFLICT DO NOTHING
)
UPDATE challenges
SET poet_ref = @poet_ref, poet = @poet, member_nodes = @member_nodes, member_index = @member_index
WHERE node_id = @node_id
