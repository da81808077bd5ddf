-- name: load_posted
SELECT q.node_id, q.epoch, p.atx
FROM unnest($1::bytea[], $2::bigint[]) AS q (node_id, epoch)
CROSS JOIN LATERAL (
	SELECT atx
	FROM posts_of(q.node_id)
	WHERE publish_epoch = q.epoch
	ORDER BY seq, place
	LIMIT 1
) AS p

-- name: load_posts
SELECT atx, node_id, previous, prev_index, units
FROM posts
WHERE atx = ANY ($1::bytea[])
ORDER BY atx, place

-- name: load_units
SELECT atx, node_id, units
FROM posts
WHERE atx = ANY ($1::bytea[])

-- name: load_on
-- A valid ATX is younger than its previous one, so earlier epochs need not be searched.
SELECT q.node_id, q.previous, p.atx
FROM unnest($1::bytea[], $2::bytea[]) AS q (node_id, previous)
CROSS JOIN LATERAL (
	SELECT atx
	FROM posts_of(q.node_id) AS posts
	WHERE posts.previous IS NOT DISTINCT FROM q.previous
		AND posts.publish_epoch >= coalesce((SELECT publish_epoch FROM atxs WHERE id = q.previous LIMIT 1), 0)
	ORDER BY seq, place
	LIMIT 1
) AS p
