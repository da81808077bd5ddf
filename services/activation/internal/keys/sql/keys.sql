-- name: request_keys
-- It takes the answer to the last request, and leaves one for the identities $2 that are not retired.
-- Its answer is read from before the change.
WITH abandoned AS (
	DELETE FROM key_requests
	WHERE recipient <> $1 AND (instance = $3 OR instance NOT IN (SELECT instance FROM members))
), requested AS (
	INSERT INTO key_requests (recipient, instance, identities)
	SELECT $1, $3, string_agg(node_id, '' ORDER BY node_id) FROM signing_records
	WHERE node_id = ANY ($2::bytea[]) AND state <> 'retired' HAVING count(*) > 0
	ON CONFLICT (recipient) DO UPDATE SET identities = excluded.identities, sealed = NULL
	WHERE key_requests.sealed IS NOT NULL OR key_requests.identities <> excluded.identities
) SELECT (SELECT sealed FROM key_requests WHERE recipient = $1)

-- name: key_sets
-- Replicas with the same keys have the same hash.
SELECT DISTINCT keys_hash FROM live_members() ORDER BY keys_hash

-- name: keys_of_members
SELECT keys_hash, identities FROM live_members()

-- name: open_requests
SELECT recipient, identities FROM key_requests WHERE sealed IS NULL AND recipient <> $1

-- name: answer_request
UPDATE key_requests SET sealed = $2 WHERE recipient = $1

-- name: key_file
SELECT coalesce((SELECT key_file FROM identity_options WHERE node_id = $1), '')

-- name: retired
SELECT node_id FROM signing_records WHERE node_id = ANY ($1::bytea[]) AND state = 'retired'
