-- name: insert_posts
INSERT INTO posts (atx, node_id, previous, prev_index, units, publish_epoch, seq, place)
SELECT * FROM unnest($1::bytea[], $2::bytea[], $3::bytea[], $4::bigint[], $5::bigint[], $6::bigint[], $7::bigint[], $8::smallint[])

-- name: load_posted
SELECT q.node_id, q.epoch, p.atx
FROM unnest($1::bytea[], $2::bigint[]) AS q (node_id, epoch)
CROSS JOIN LATERAL (
	SELECT atx
	FROM posts
	WHERE posts.node_id = q.node_id AND publish_epoch = q.epoch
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
SELECT q.node_id, q.previous, p.atx
FROM unnest($1::bytea[], $2::bytea[]) AS q (node_id, previous)
CROSS JOIN LATERAL (
	SELECT atx
	FROM posts
	WHERE posts.node_id = q.node_id AND posts.previous IS NOT DISTINCT FROM q.previous
	ORDER BY seq, place
	LIMIT 1
) AS p
