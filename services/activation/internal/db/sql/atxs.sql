-- name: insert_atxs
INSERT INTO atxs (seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count, sequence, vrf_nonce,
	effective_units, commitment, marriage_atx, received, validity, version, blob)
SELECT * FROM unnest($1::bigint[], $2::bytea[], $3::bigint[], $4::bytea[], $5::bytea[], $6::bigint[], $7::bigint[],
	$8::bigint[], $9::bigint[], $10::bigint[], $11::bigint[], $12::bytea[], $13::bytea[], $14::bigint[],
	$15::smallint[], $16::smallint[], $17::bytea[])

-- name: load_atxs
SELECT id, publish_epoch, node_id, coinbase, weight, base_height, tick_count, sequence, vrf_nonce,
	effective_units, commitment, marriage_atx, received, validity
FROM atxs
WHERE id = ANY ($1::bytea[])

-- name: load_blobs
SELECT id, blob
FROM atxs
WHERE id = ANY ($1::bytea[]) AND blob IS NOT NULL

-- name: load_commitments
SELECT n.node_id, a.publish_epoch, a.commitment
FROM unnest($1::bytea[]) AS n (node_id)
CROSS JOIN LATERAL (
	SELECT publish_epoch, commitment
	FROM atxs
	WHERE atxs.node_id = n.node_id AND commitment IS NOT NULL
	ORDER BY publish_epoch DESC, seq DESC
	LIMIT 1
) AS a

-- name: load_known
SELECT n.node_id
FROM unnest($1::bytea[]) AS n (node_id)
WHERE EXISTS (SELECT FROM atxs WHERE atxs.node_id = n.node_id)

-- name: load_last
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

-- name: load_signed
SELECT q.node_id, q.epoch, a.id
FROM unnest($1::bytea[], $2::bigint[]) AS q (node_id, epoch)
CROSS JOIN LATERAL (
	SELECT id
	FROM atxs
	WHERE atxs.node_id = q.node_id AND publish_epoch = q.epoch
	ORDER BY seq
	LIMIT 1
) AS a

-- name: mark_validity
UPDATE atxs SET validity = m.validity
FROM unnest($1::bytea[], $2::smallint[]) AS m (id, validity)
WHERE atxs.id = m.id

-- name: own
SELECT o.node_id, p.atx, coalesce(c.commitment, i.commitment), c.positioning
FROM (SELECT node_id FROM steps UNION SELECT node_id FROM initializations UNION SELECT node_id FROM initial_posts UNION SELECT node_id FROM challenges) AS o
LEFT JOIN challenges c USING (node_id)
LEFT JOIN initializations i USING (node_id)
LEFT JOIN LATERAL (
	SELECT atx
	FROM posts
	WHERE posts.node_id = o.node_id
	ORDER BY publish_epoch DESC, seq DESC
	LIMIT 1
) AS p ON true
ORDER BY o.node_id

-- name: plan
SELECT set_config('plan_cache_mode', 'force_custom_plan', true), set_config('enable_seqscan', 'off', true),
	set_config('enable_hashjoin', 'off', true), set_config('enable_mergejoin', 'off', true)
