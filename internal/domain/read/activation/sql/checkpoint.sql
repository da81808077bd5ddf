-- name: checkpoint_atxs
-- The ATXs of the identities in a range of keys.
SELECT id, publish_epoch, commitment, marriage_atx, vrf_nonce, base_height, tick_count, node_id, sequence,
	coinbase, effective_units, units,
	CASE WHEN units IS NULL THEN (
		SELECT string_agg(p.node_id || int8send(p.units), '') FROM activation.merged_posts p WHERE p.atx = a.id
	) END AS posts
FROM activation.atxs a
WHERE activation.node_key(node_id) BETWEEN $1 AND $2
ORDER BY node_id, publish_epoch DESC, seq

-- name: repeated_atxs
-- It needs no index.
WITH repeated AS MATERIALIZED (SELECT id FROM activation.atxs GROUP BY id HAVING count(*) > 1),
posts AS (
	SELECT seq, string_agg(node_id || int8send(units), '') AS posts
	FROM activation.merged_posts
	WHERE atx IN (SELECT id FROM repeated)
	GROUP BY seq
)
SELECT id, publish_epoch, commitment, marriage_atx, vrf_nonce, base_height, tick_count, node_id, sequence,
	coinbase, effective_units, units, posts
FROM activation.atxs LEFT JOIN posts USING (seq)
WHERE EXISTS (SELECT FROM repeated) AND id IN (SELECT id FROM repeated)
ORDER BY id, seq

-- name: checkpoint_marriages
SELECT marriage_id, atx, place, node_id, target, signature
FROM activation.marriages
ORDER BY seq
