-- The inner query has the order of the index. With one ORDER BY and statistics from the first epochs
-- of a sync, Postgres would read and sort all epochs of each identity.
SELECT q.node_id, q.epoch, p.publish_epoch, p.atx
FROM unnest($1::bytea[], $2::bigint[]) AS q (node_id, epoch)
CROSS JOIN LATERAL (
	SELECT publish_epoch, atx
	FROM (
		SELECT publish_epoch, atx, seq, place
		FROM posts
		WHERE posts.node_id = q.node_id AND publish_epoch < q.epoch
		ORDER BY publish_epoch DESC
		FETCH FIRST ROW WITH TIES
	) AS latest
	ORDER BY seq, place
	LIMIT 1
) AS p
