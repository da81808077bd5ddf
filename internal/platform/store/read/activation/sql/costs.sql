-- name: costs_of_disks
-- Continued by costs. The last two rehearsals and eight proofs of each disk.
WITH chosen AS (
	SELECT c.* FROM (SELECT DISTINCT name FROM activation.disks WHERE name <> '') AS d, LATERAL (
		(SELECT * FROM activation.proof_costs WHERE disk = d.name AND rehearsal ORDER BY ended_at DESC LIMIT 2)
		UNION ALL
		(SELECT * FROM activation.proof_costs WHERE disk = d.name AND NOT rehearsal ORDER BY ended_at DESC LIMIT 8)
	) AS c
)

-- name: costs_of_identity
-- Continued by costs.
WITH chosen AS (SELECT * FROM activation.proof_costs WHERE node_id = $1 AND NOT rehearsal)

-- name: costs
SELECT disk, ended_at, bytes, nonces, passes, solving, reading, read_rate, hash_rate, scan_rate, remote_hash_rate, cores, version
FROM chosen ORDER BY ended_at DESC
