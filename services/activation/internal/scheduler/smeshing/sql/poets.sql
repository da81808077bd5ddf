-- name: load_certificate
-- It notes that the PoET uses the certificate, so that no other PoET has it deleted.
WITH used AS (
	UPDATE certificates SET poets = poets || $2::text WHERE node_id = $1 AND certifier = $3 AND NOT $2 = ANY (poets)
)
SELECT data, signature FROM certificates WHERE node_id = $1 AND certifier = $3

-- name: save_certificate
-- A PoET that keeps changing its certifier does not add rows.
WITH unused AS (
	DELETE FROM certificates WHERE node_id = $1 AND certifier <> $3 AND poets = ARRAY[$2::text]
), used_by_others AS (
	UPDATE certificates SET poets = array_remove(poets, $2)
	WHERE node_id = $1 AND certifier <> $3 AND $2 = ANY (poets) AND cardinality(poets) > 1
)
INSERT INTO certificates AS c (node_id, poets, certifier, data, signature) VALUES ($1, ARRAY[$2], $3, $4, $5)
ON CONFLICT (node_id, certifier) DO UPDATE SET data = excluded.data, signature = excluded.signature,
	poets = CASE WHEN NOT $2 = ANY (c.poets) THEN c.poets || $2 ELSE c.poets END

-- name: lock_holder
-- Postgres plans lock_holders for each call, which takes longer than the transaction of one identity.
SELECT true FROM lease
WHERE name = $2 AND term = $3 AND NOT EXISTS (SELECT FROM signing_records WHERE state = 'retired' AND node_id = $1)
FOR SHARE

-- name: lock_holders
-- The positions of the identities whose leases still have these terms, and that are not retired.
SELECT n.at FROM unnest($1::bytea[], $2::text[], $3::bigint[]) WITH ORDINALITY AS n (node_id, name, term, at)
JOIN lease AS l USING (name, term)
WHERE NOT EXISTS (SELECT FROM signing_records AS r WHERE r.state = 'retired' AND r.node_id = n.node_id)
ORDER BY name FOR SHARE OF l

-- name: save_registrations
INSERT INTO registrations (node_id, poet, poet_key, challenge, round, round_end)
SELECT * FROM unnest($1::bytea[], $2::text[], $3::bytea[], $4::bytea[], $5::text[], $6::bigint[])
ON CONFLICT (node_id, poet) DO UPDATE SET poet_key = excluded.poet_key, challenge = excluded.challenge,
	round = excluded.round, round_end = excluded.round_end

-- name: ticks
SELECT coalesce(max(tick_count), 0) FROM atxs WHERE id = $1

-- name: choose_proof
-- The order prevents deadlocks between identities.
WITH compared AS (
	INSERT INTO poet_rounds SELECT $6, poet, ticks FROM unnest($7::text[], $8::bigint[]) AS r (poet, ticks) ORDER BY poet
	ON CONFLICT DO NOTHING
)
UPDATE challenges SET poet_ref = $2, poet = $3, member_nodes = $4, member_index = $5 WHERE node_id = $1
