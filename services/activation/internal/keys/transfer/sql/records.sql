-- name: export
SELECT jsonb_strip_nulls(jsonb_build_object(
		'initial_post', (SELECT to_jsonb(t) - 'node_id' FROM initial_posts t WHERE node_id = $1),
		'challenge', (SELECT to_jsonb(t) - 'node_id' FROM challenges t WHERE node_id = $1),
		'registrations', (SELECT jsonb_agg(to_jsonb(t) - 'node_id' ORDER BY poet) FROM registrations t WHERE node_id = $1),
		'nipost', (SELECT to_jsonb(t) - 'node_id' FROM niposts t WHERE node_id = $1),
		'certificates', (SELECT jsonb_agg(to_jsonb(t) - 'node_id' ORDER BY certifier) FROM certificates t WHERE node_id = $1),
		'schedule', (SELECT to_jsonb(t) - 'node_id' FROM identity_schedules t WHERE node_id = $1),
		'data', (SELECT to_jsonb(t) - 'node_id' FROM initializations t WHERE node_id = $1),
		'poet_proof', (SELECT to_jsonb(p.blob) FROM challenges c JOIN poet_proofs p ON p.ref = c.poet_ref WHERE node_id = $1)
	)), last.atx, last.publish_epoch
FROM (SELECT) AS one
LEFT JOIN LATERAL (
	(SELECT id AS atx, publish_epoch FROM atxs_of($1) ORDER BY publish_epoch DESC LIMIT 1)
	UNION ALL
	SELECT atx, publish_epoch FROM awaited_atxs WHERE node_id = $1
	ORDER BY publish_epoch DESC
	LIMIT 1
) AS last ON true

-- name: forget
-- Progress from before the identity moved away is outdated.
WITH moved AS (
	SELECT node_id FROM signing_records WHERE stopped AND node_id = $1
), deleted_registrations AS (
	DELETE FROM registrations WHERE node_id IN (SELECT node_id FROM moved)
), deleted_nipost AS (
	DELETE FROM niposts WHERE node_id IN (SELECT node_id FROM moved)
)
DELETE FROM challenges WHERE node_id IN (SELECT node_id FROM moved)

-- name: import
-- Turns the progress $2, as the statement export wrote it, into rows of the identity $1. The challenge and its rows are
-- imported only if the identity has no challenge here.
WITH p AS (
	SELECT $2::jsonb AS progress, jsonb_build_object('node_id', $1::bytea) AS owner
), fresh AS (
	SELECT p.* FROM p
	WHERE NOT EXISTS (SELECT FROM challenges WHERE node_id = $1)
), inserted_initial_post AS (
	INSERT INTO initial_posts
	SELECT r.* FROM p, jsonb_populate_record(NULL::initial_posts, progress -> 'initial_post' || owner) AS r
	WHERE progress ? 'initial_post'
	ON CONFLICT DO NOTHING
), inserted_initialization AS (
	INSERT INTO initializations
	SELECT r.* FROM p, jsonb_populate_record(NULL::initializations, progress -> 'data' || owner) AS r
	WHERE progress ? 'data'
	ON CONFLICT DO NOTHING
), inserted_certificates AS (
	INSERT INTO certificates
	SELECT r.* FROM p, jsonb_array_elements(progress -> 'certificates') AS c, jsonb_populate_record(NULL::certificates, c || owner) AS r
	ON CONFLICT DO NOTHING
), inserted_challenge AS (
	INSERT INTO challenges
	SELECT r.* FROM fresh, jsonb_populate_record(NULL::challenges, progress -> 'challenge' || owner) AS r
	WHERE progress ? 'challenge'
), inserted_nipost AS (
	INSERT INTO niposts
	SELECT r.* FROM fresh, jsonb_populate_record(NULL::niposts, progress -> 'nipost' || owner) AS r
	WHERE progress ? 'nipost'
)
INSERT INTO registrations
SELECT r.* FROM fresh, jsonb_array_elements(progress -> 'registrations') AS g, jsonb_populate_record(NULL::registrations, g || owner) AS r
ON CONFLICT DO NOTHING

-- name: count_listening
SELECT count(*) FROM signing_records WHERE node_id = ANY ($1) AND state = 'listening'

-- name: import_chain
INSERT INTO preserved (id, received, blob)
SELECT id, received, blob
FROM unnest($1::bytea[], $2::bigint[], $3::bytea[]) WITH ORDINALITY AS c (id, received, blob, n)
WHERE NOT EXISTS (SELECT FROM atxs WHERE id = c.id) AND NOT EXISTS (SELECT FROM preserved WHERE id = c.id)
ORDER BY n

-- name: await_atx
INSERT INTO awaited_atxs AS a (node_id, atx, publish_epoch) VALUES ($1, $2, $3)
ON CONFLICT (node_id) DO UPDATE
SET atx = excluded.atx, publish_epoch = excluded.publish_epoch
WHERE excluded.publish_epoch > a.publish_epoch

-- name: waiting
SELECT node_id FROM awaited_atxs AS w
WHERE node_id = ANY ($1::bytea[]) AND NOT EXISTS (SELECT FROM atxs WHERE id = w.atx)
	AND NOT EXISTS (SELECT FROM preserved WHERE id = w.atx) ORDER BY node_id
