-- name: forget_failures
-- An operator has repeated a request for some identities, and may have removed the cause of its failure.
WITH failed_trials AS (
	DELETE FROM tasks
	WHERE kind = 'PostProve'
		AND node_id = ANY ($1::bytea[])
		AND state = 'failed'
		AND target_disk IS NOT NULL
)
UPDATE copies
SET obstacle = '', obstacle_at = NULL
WHERE node_id = ANY ($1::bytea[])
	AND obstacle <> ''

-- name: add_identities
INSERT INTO post_data (node_id)
SELECT DISTINCT unnest($1::bytea[]) AS node_id
ORDER BY node_id
ON CONFLICT DO NOTHING

-- name: set_move
UPDATE post_data
SET move_to = $2, move_rate = $3, moved_to = ''
WHERE node_id = ANY ($1::bytea[])

-- name: confirm_computing
-- Of the confirmed identities, only those count that the request has locked. Their next plan withdraws the confirmation
-- if their labels can be copied.
UPDATE post_data
SET may_compute = true
WHERE node_id = ANY ($1::bytea[])
	AND node_id = ANY ($2::bytea[])

-- name: forget_moves_to_disk
-- A drain is a later request than the moves that have ended on its disk.
UPDATE post_data
SET moved_to = ''
WHERE node_id = ANY ($2::bytea[])
	AND moved_to = $1

-- name: end_move
-- The identity prefers its new copy, and returns to it if it has to use the old one for a while.
WITH ended AS (
	UPDATE post_data SET move_to = '', move_rate = 0, moved_to = disk WHERE node_id = $1
)
UPDATE copies
SET preferred = used
WHERE node_id = $1
	AND EXISTS (SELECT FROM copies WHERE node_id = $1 AND used AND (preferred OR verified_at IS NOT NULL))

-- name: confirm_deletions
-- A copy whose size differs from the confirmed one has changed since the operator has seen it. The used copy gets
-- a confirmation only while its identity is leaving it.
UPDATE copies AS c
SET deletable = confirmed.bytes
FROM unnest($1::bytea[], $2::bigint[], $3::bigint[]) AS confirmed (node_id, id, bytes)
WHERE (c.node_id, c.id) = (confirmed.node_id, confirmed.id)
	AND (confirmed.bytes = 0 OR confirmed.bytes = c.bytes AND (
		NOT c.used
		OR c.disk IN (SELECT disk FROM drains)
		OR EXISTS (SELECT FROM post_data WHERE node_id = c.node_id AND move_to <> '')))

-- name: withdraw_deletions
-- A new request to move replaces the confirmations of the used copies. A cancellation also stops the deletions of the
-- copies that have been left already. An empty disk means all disks.
UPDATE copies
SET deletable = 0
WHERE node_id = ANY (@node_ids::bytea[])
	AND @disk::text IN (disk, '')
	AND deletable > 0
	AND (used OR @cancels::boolean)

-- name: add_disk_request
WITH expired AS (
	DELETE FROM disk_requests WHERE expires_at < clock.clock_timestamp() - interval '1 min'
)
INSERT INTO disk_requests (worker, request, expires_at)
VALUES ($1, $2::jsonb, clock.clock_timestamp() + $3::bigint * interval '1 millisecond')
RETURNING id

-- name: store_disk_result
UPDATE disk_requests
SET result = $3::jsonb
WHERE id = $1
	AND worker = $2

-- name: open_disk_requests
SELECT request || jsonb_build_object('id', id)
FROM disk_requests
WHERE worker = $1
	AND result IS NULL
	AND expires_at > clock.clock_timestamp()
ORDER BY id
LIMIT 64

-- name: take_disk_result
DELETE FROM disk_requests
WHERE id = $1
	AND result IS NOT NULL
RETURNING result
