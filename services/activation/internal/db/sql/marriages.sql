-- name: insert_marriages
INSERT INTO marriages (node_id, marriage_id, atx, place, target, signature)
SELECT node_id, marriage_id, atx, place, target, signature
FROM unnest(@node_ids::bytea[], @marriage_ids::bigint[], @atxs::bytea[], @places::smallint[], @targets::bytea[],
		@signatures::bytea[])
	WITH ORDINALITY AS m (node_id, marriage_id, atx, place, target, signature, n)
ORDER BY n

-- name: join_marriages
UPDATE marriages SET marriage_id = $1 WHERE marriage_id = ANY ($2::bigint[])

-- name: last_marriage
SELECT coalesce(max(marriage_id), 0) FROM marriages

-- name: load_marriage_sets
SELECT marriage_id, node_id
FROM marriages
WHERE marriage_id = ANY ($1::bigint[])
ORDER BY marriage_id, seq

-- name: load_marriages
SELECT node_id, marriage_id AS id, atx, place AS index, target, signature
FROM marriages
WHERE node_id = ANY ($1::bytea[])

-- name: load_merged
SELECT q.marriage_atx, q.epoch, a.id
FROM unnest($1::bytea[], $2::bigint[]) AS q (marriage_atx, epoch)
CROSS JOIN LATERAL (
	SELECT id
	FROM atxs
	WHERE atxs.marriage_atx = q.marriage_atx AND publish_epoch + 0 = q.epoch
	ORDER BY seq + 0
	LIMIT 1
) AS a
