-- name: home_of_data
SELECT disk, place, dir,
	EXISTS (SELECT FROM disks WHERE name = data.disk AND data.place IN (place, '') AND present) AS mounted
FROM post_data AS data
WHERE node_id = $1
	AND disk IS NOT NULL

-- name: data_deleted
-- Forgets the data, and allows initializing it again. The progress towards a first ATX goes too, because the initial
-- proof has the size of the deleted data. Progress that builds on an earlier ATX stays.
WITH copy AS (
	DELETE FROM copies
	WHERE (node_id, disk, place) = (@node_id, @disk, @place)
		AND @dir IN (dir, '')
), choice AS (
	UPDATE post_data
	SET disk = NULL, place = '', dir = '', commitment = NULL, nonce = NULL, units = 0, growing = 0, full_units = 0,
		complete = false, finished = false, reinitialize = true, unavailable_reason = '', proved_by = NULL,
		placed_on = '', moved_to = ''
	WHERE node_id = @node_id
), first_challenge AS (
	DELETE FROM challenges WHERE node_id = @node_id AND previous IS NULL RETURNING node_id
), first_registrations AS (
	DELETE FROM registrations WHERE node_id IN (SELECT node_id FROM first_challenge)
), first_nipost AS (
	DELETE FROM niposts WHERE node_id IN (SELECT node_id FROM first_challenge)
), initial_proof AS (
	DELETE FROM initial_posts WHERE node_id = @node_id
), rehearsal AS (
	DELETE FROM tasks WHERE kind = 'PostRehearse' AND node_id = @node_id
)
DELETE FROM initializations WHERE node_id = @node_id

-- name: describe_data
-- A post-service that has proved comes first, then the data on a disk, and last what a post-service only claims.
SELECT commitment, units, labels_per_unit, nonce, true AS remote, NOT proved AS claimed
FROM renewed_post_services()
WHERE node_id = $1
	AND seen > clock.clock_timestamp() - $2::bigint * interval '1 millisecond'
UNION ALL
SELECT commitment, units, labels_per_unit, nonce, false, false
FROM post_data
WHERE node_id = $1
	AND complete
ORDER BY claimed, remote DESC
LIMIT 1

-- name: commitment_mismatch
-- Returns a row if the identity's ATXs have another commitment than its data.
SELECT atx.commitment, data.complete OR EXISTS (
	SELECT FROM copies AS c
	JOIN disks AS d ON (d.name, d.place) = (c.disk, c.place)
	WHERE c.node_id = $1
		AND c.used
		AND d.present) AS labels_exist
FROM post_data AS data
CROSS JOIN LATERAL (
	SELECT commitment
	FROM atxs_of($1)
	WHERE commitment IS NOT NULL
	ORDER BY publish_epoch DESC, seq DESC
	LIMIT 1
) AS atx
WHERE data.node_id = $1
	AND data.commitment <> atx.commitment

-- name: set_commitment
WITH initial_proof AS (
	DELETE FROM initial_posts WHERE node_id = $1 AND commitment <> $2
)
UPDATE post_data
SET commitment = $2, nonce = NULL
WHERE node_id = $1

-- name: request_reinitialization
-- Returns the commitment and the size that the data had. It returns no row if the data is complete, or if only a
-- post-service ever had it.
INSERT INTO post_data AS data (node_id, reinitialize)
SELECT $1, true
WHERE NOT EXISTS (SELECT FROM steps WHERE node_id = $1 AND remote)
	OR EXISTS (SELECT FROM post_data WHERE node_id = $1 AND commitment IS NOT NULL)
ON CONFLICT (node_id) DO UPDATE
SET reinitialize = true, unavailable_reason = '', proved_by = NULL
WHERE NOT data.complete
RETURNING commitment, units

-- name: leave_unreachable_disk
-- If no running worker can use the disk of the data, any disk may get the new labels.
UPDATE post_data AS data
SET disk = NULL, moved_to = ''
WHERE node_id = $1
	AND NOT EXISTS (
		SELECT FROM disks AS d
		JOIN workers AS w ON w.name = d.worker
		WHERE d.name = data.disk
			AND data.place IN (d.place, '')
			AND d.present
			AND coalesce(d.status->>'error', '') = ''
			AND w.seen > clock.clock_timestamp() - interval '12 s')

-- name: reopen_initialization
INSERT INTO initializations (node_id, commitment, units)
VALUES ($1, $2, $3)
ON CONFLICT (node_id) DO UPDATE
SET commitment = excluded.commitment, units = excluded.units, complete = false

-- name: report_availability
-- Returns each change once. Identities that sign nothing need no data.
UPDATE post_data AS data
SET reported_reason = unavailable_reason
WHERE reported_reason <> unavailable_reason
	AND NOT EXISTS (SELECT FROM signing_records WHERE stopped AND node_id = data.node_id)
RETURNING node_id, commitment, unavailable_reason

-- name: count_unavailable
-- Exported identities need no data, and neither do identities without a key on this node.
SELECT count(*)::float8
FROM post_data AS data
WHERE unavailable_reason <> ''
	AND EXISTS (SELECT FROM members WHERE position(data.node_id IN identities) > 0)
	AND NOT EXISTS (SELECT FROM signing_records WHERE stopped AND node_id = data.node_id)
