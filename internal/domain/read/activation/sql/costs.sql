-- name: all_measured_disks
-- Continued by costs_of_disks.
WITH measured AS (SELECT DISTINCT name FROM activation.disks WHERE name <> ''),

-- name: measured_disks_by_name
-- Continued by costs_of_disks.
WITH measured AS (SELECT DISTINCT unnest($1::text[]) AS name),

-- name: costs_of_disks
-- Continued by costs. The last two rehearsals of each disk, and the last two proofs of each identity on its disk.
chosen AS (
	SELECT c.* FROM measured AS d, LATERAL (
		SELECT * FROM activation.proof_costs WHERE disk = d.name AND rehearsal ORDER BY ended_at DESC LIMIT 2
	) AS c
	UNION ALL
	SELECT c.* FROM measured AS d JOIN activation.post_data AS s ON s.disk = d.name, LATERAL (
		SELECT * FROM activation.proof_costs WHERE node_id = s.node_id AND NOT rehearsal ORDER BY ended_at DESC LIMIT 2
	) AS c
	WHERE c.disk = s.disk
)

-- name: costs_of_identity
-- Continued by costs.
WITH chosen AS (SELECT * FROM activation.proof_costs WHERE node_id = $1 AND NOT rehearsal)

-- name: costs
SELECT disk, ended_at, bytes, nonces, passes, solving, reading, read_rate, hash_rate, scan_rate, remote_hash_rate, cores, version,
	node_id
FROM chosen ORDER BY ended_at DESC
