-- name: due_rehearsals
-- If any disk of a worker is due, all its disks are marked as rehearsed, and one identity of each is returned. A worker
-- has a new name after each start, when its settings may have changed, so its disks are due then, too. A disk
-- is also due shortly before a cycle gap, while there is still time to reseat a cable.
WITH candidates AS (
	SELECT d.name, d.place, first.node_id,
		d.rehearsed_by <> @worker
			OR d.rehearsed_at < clock.now() - @interval_ms::bigint * interval '1 millisecond'
			OR EXISTS (
				SELECT FROM post_data AS data
				JOIN steps USING (node_id)
				WHERE data.disk = d.name
					AND step = 'waiting_for_poet'
					AND to_timestamp(until / 1e9) - @lead_ms::bigint * interval '1 millisecond'
						BETWEEN d.rehearsed_at AND clock.now()) AS due
	FROM disks AS d
	CROSS JOIN LATERAL (
		SELECT node_id
		FROM post_data AS data
		WHERE disk = d.name
			AND place IN (d.place, '')
			AND complete
			AND EXISTS (SELECT FROM steps WHERE node_id = data.node_id)
		ORDER BY node_id
		LIMIT 1
	) AS first
	WHERE d.name = ANY (@disks::text[])
		AND d.worker = @worker
		AND d.present
), marked AS (
	UPDATE disks AS d
	SET rehearsed_at = clock.clock_timestamp(), rehearsed_by = @worker
	FROM candidates AS c
	WHERE (d.name, d.place) = (c.name, c.place)
		AND EXISTS (SELECT FROM candidates WHERE due)
	RETURNING c.node_id
)
SELECT DISTINCT node_id FROM marked

-- name: record_cost
-- The deletion does not see the new row, so it keeps one row less. A rehearsal has no passes.
WITH oldest AS (
	DELETE FROM proof_costs
	WHERE ctid = ANY (ARRAY(
		SELECT ctid
		FROM proof_costs
		WHERE node_id = @node_id
			AND rehearsal = (@passes::integer = 0)
		ORDER BY ended_at DESC
		OFFSET @retained::integer - 1))
)
INSERT INTO proof_costs (
	node_id, disk, bytes, nonces, passes, solving, reading,
	read_rate, hash_rate, scan_rate, remote_hash_rate, cores, version)
VALUES (
	@node_id, @disk, @bytes, @nonces, @passes, @solving, @reading,
	@read_rate, @hash_rate, @scan_rate, @remote_hash_rate, @cores, @version)
