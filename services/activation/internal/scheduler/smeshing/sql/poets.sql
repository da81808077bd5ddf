-- name: load_certificate
SELECT data, signature FROM certificates WHERE node_id = $1 AND certifier = $2

-- name: save_certificate
-- A PoET that keeps changing its certifier does not add rows.
WITH replaced AS (
	DELETE FROM certificates WHERE node_id = $1 AND poet = $2 AND certifier <> $3
)
INSERT INTO certificates (node_id, poet, certifier, data, signature) VALUES ($1, $2, $3, $4, $5)
ON CONFLICT (node_id, certifier) DO UPDATE SET data = excluded.data, signature = excluded.signature

-- name: lock_holders
-- The positions of the identities whose leases still have these terms, and that have not stopped.
SELECT n.at FROM unnest($1::bytea[], $2::text[], $3::bigint[]) WITH ORDINALITY AS n (node_id, name, term, at)
JOIN lease AS l USING (name, term)
WHERE NOT EXISTS (SELECT FROM signing_records AS r WHERE r.stopped AND r.node_id = n.node_id)
ORDER BY name FOR SHARE OF l

-- name: save_registrations
INSERT INTO registrations (node_id, poet, poet_key, challenge, round, round_end)
SELECT * FROM unnest($1::bytea[], $2::text[], $3::bytea[], $4::bytea[], $5::text[], $6::bigint[])
ON CONFLICT (node_id, poet) DO UPDATE SET poet_key = excluded.poet_key, challenge = excluded.challenge,
	round = excluded.round, round_end = excluded.round_end

-- name: ticks
SELECT coalesce(max(tick_count), 0) FROM atxs WHERE id = $1

-- name: choose_proof
UPDATE challenges SET poet_ref = $2, poet = $3, member_nodes = $4, member_index = $5 WHERE node_id = $1
