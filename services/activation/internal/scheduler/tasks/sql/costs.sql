-- name: due_rehearsals
-- Returns an identity of each disk $2 of worker $1, if one of these disks is new, or was not rehearsed for $3
-- milliseconds. A worker has a new name after each start, when its settings may have changed.
WITH chosen AS (
	SELECT d.name, d.place, s.node_id,
		d.rehearsed_by <> $1 OR d.rehearsed_at < clock.now() - $3::bigint * interval '1 millisecond' AS due
	FROM disks AS d, LATERAL (
		SELECT node_id FROM post_data AS s
		WHERE disk = d.name AND place IN (d.place, '') AND complete AND EXISTS (SELECT FROM steps WHERE node_id = s.node_id)
		ORDER BY node_id LIMIT 1
	) AS s
	WHERE d.name = ANY ($2::text[]) AND d.worker = $1 AND d.present
), marked AS (
	UPDATE disks AS d SET rehearsed_at = clock.clock_timestamp(), rehearsed_by = $1
	FROM chosen AS c WHERE (d.name, d.place) = (c.name, c.place) AND EXISTS (SELECT FROM chosen WHERE due)
	RETURNING c.node_id
)
SELECT DISTINCT node_id FROM marked

-- name: record_cost
-- The new row is not visible to the deletion, which retains $3 others.
WITH old AS (
	DELETE FROM proof_costs WHERE ctid = ANY (ARRAY(
		SELECT ctid FROM proof_costs WHERE node_id = $1 AND rehearsal = ($6::integer = 0) ORDER BY ended_at DESC OFFSET $3))
)
INSERT INTO proof_costs (
	node_id, disk, bytes, nonces, passes, solving, reading, read_rate, hash_rate, scan_rate, remote_hash_rate, cores, version)
VALUES ($1, $2, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14)
