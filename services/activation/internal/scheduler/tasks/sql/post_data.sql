-- name: begun
SELECT disk, place, dir, NOT EXISTS (SELECT FROM disks WHERE name = s.disk AND s.place IN (place, '') AND present)
FROM post_data AS s WHERE node_id = $1 AND disk IS NOT NULL

-- name: deleted
-- Deletes the progress that depends on deleted data: an initial PoST proof has its size.
-- Progress on an earlier ATX is retained. Deleting data allows to initialize it again.
WITH copy AS (
	DELETE FROM copies WHERE (node_id, disk, place) = ($1, $2, $3) AND $4 IN (dir, '')
), gone AS (
	UPDATE post_data SET disk = NULL, commitment = NULL, units = 0, complete = false, nonce = NULL, finished = false, unavailable_reason = '', reinitialize = true,
		proved_by = NULL, place = '', dir = '', growing = 0, full_units = 0
	WHERE node_id = $1
), first AS (
	DELETE FROM challenges WHERE node_id = $1 AND previous IS NULL RETURNING node_id
), registered AS (
	DELETE FROM registrations WHERE node_id IN (SELECT node_id FROM first)
), proved AS (
	DELETE FROM niposts WHERE node_id IN (SELECT node_id FROM first)
), initial AS (
	DELETE FROM initial_posts WHERE node_id = $1
), rehearsal AS (
	DELETE FROM tasks WHERE kind = 'PostRehearse' AND node_id = $1
)
DELETE FROM initializations WHERE node_id = $1

-- name: info
-- Data of a post-service that proved, else of a disk, else what a post-service claims.
SELECT commitment, units, labels_per_unit, nonce, rank <> 2, rank = 3
FROM (
	SELECT commitment, units, labels_per_unit, nonce, CASE WHEN proved THEN 1 ELSE 3 END AS rank FROM post_services
	WHERE node_id = $1 AND seen > clock.clock_timestamp() - $2::bigint * interval '1 millisecond'
	UNION ALL
	SELECT commitment, units, labels_per_unit, nonce, 2 FROM post_data WHERE node_id = $1 AND complete
) AS known
ORDER BY rank LIMIT 1

-- name: rebind_data
-- Gives data that is gone the commitment of the identity's ATXs.
-- It returns that commitment if a disk still has labels with another one.
WITH wrong AS (
	SELECT s.node_id, a.commitment, NOT s.complete AND NOT EXISTS (
		SELECT FROM copies AS c JOIN disks AS d ON (d.name, d.place) = (c.disk, c.place) WHERE node_id = $1 AND used AND present) AS gone
	FROM post_data AS s, LATERAL (
		SELECT commitment FROM atxs_of($1) WHERE commitment IS NOT NULL ORDER BY publish_epoch DESC, seq DESC LIMIT 1
	) AS a
	WHERE s.node_id = $1 AND s.commitment <> a.commitment
), rebound AS (
	UPDATE post_data AS s SET commitment = wrong.commitment, nonce = NULL FROM wrong WHERE s.node_id = wrong.node_id AND gone
), proof AS (
	DELETE FROM initial_posts AS i USING wrong WHERE i.node_id = wrong.node_id AND i.commitment <> wrong.commitment AND gone
)
SELECT (SELECT commitment FROM wrong WHERE NOT gone)

-- name: reinitialize
-- Requests to initialize missing data again, with the commitment and the size that it had.
-- If no running worker can use its disk, any disk may be used.
WITH requested AS (
	INSERT INTO post_data AS s (node_id, reinitialize)
	SELECT $1, true WHERE NOT EXISTS (SELECT FROM steps WHERE node_id = $1 AND remote)
		OR EXISTS (SELECT FROM post_data WHERE node_id = $1 AND commitment IS NOT NULL)
	ON CONFLICT (node_id) DO UPDATE SET reinitialize = true, unavailable_reason = '', proved_by = NULL, disk = CASE
		WHEN EXISTS (SELECT FROM disks AS d JOIN workers AS w ON w.name = d.worker
			WHERE d.name = s.disk AND s.place IN (d.place, '') AND d.present AND coalesce(d.status->>'error', '') = ''
				AND w.seen > clock.clock_timestamp() - interval '12 s') THEN s.disk END
	WHERE NOT s.complete
	RETURNING node_id, commitment, units
), begun AS (
	INSERT INTO initializations AS i (node_id, commitment, units)
	SELECT node_id, commitment, units FROM requested WHERE commitment IS NOT NULL AND units > 0
	ON CONFLICT (node_id) DO UPDATE SET commitment = excluded.commitment, units = excluded.units, complete = false
)
SELECT coalesce(commitment, ''), units FROM requested

-- name: report_data
UPDATE post_data AS s SET reported_reason = unavailable_reason WHERE reported_reason <> unavailable_reason
	AND NOT EXISTS (SELECT FROM signing_records AS r WHERE r.stopped AND r.node_id = s.node_id)
RETURNING node_id, unavailable_reason, coalesce(commitment, '\x0000000000000000000000000000000000000000000000000000000000000000')

-- name: unavailable
-- Exported identities, and those without a key on this node, need no data.
SELECT count(*)::float8 FROM post_data AS s WHERE unavailable_reason <> ''
	AND EXISTS (SELECT FROM members AS m WHERE position(s.node_id IN m.identities) > 0)
	AND NOT EXISTS (SELECT FROM signing_records AS r WHERE r.stopped AND r.node_id = s.node_id)
