-- name: candidates
-- Equal heights are in no particular order, because an epoch has millions of them.
-- An ATX without a time of arrival comes from a checkpoint, and counts as valid.
SELECT id, base_height, tick_count, validity = @valid OR received = 0 AS known_valid
FROM atxs AS a
WHERE publish_epoch = (SELECT max(publish_epoch) FROM atxs WHERE publish_epoch <= @last_epoch::bigint)
	AND (validity = @valid OR received = 0 OR validity = @unverified)
	AND NOT EXISTS (SELECT FROM malicious AS m WHERE m.node_id = a.node_id)
	AND NOT EXISTS (SELECT FROM malfeasance_v2 AS m WHERE m.node_id = a.node_id)
ORDER BY height_key(base_height, tick_count) DESC
LIMIT @limit

-- name: valid_candidates
-- These are the candidates that are known to be valid. With "+ 0", the epoch fits no index but atxs_valid.
SELECT id, base_height, tick_count, true AS known_valid
FROM atxs AS a
WHERE publish_epoch + 0 = (SELECT max(publish_epoch) FROM atxs WHERE publish_epoch <= @last_epoch::bigint)
	AND (validity = @valid OR received = 0)
	AND NOT EXISTS (SELECT FROM malicious AS m WHERE m.node_id = a.node_id)
	AND NOT EXISTS (SELECT FROM malfeasance_v2 AS m WHERE m.node_id = a.node_id)
ORDER BY height_key(base_height, tick_count) DESC
LIMIT @limit

-- name: load_atxs
SELECT id, publish_epoch, node_id, coinbase, weight, base_height, tick_count AS ticks, sequence, vrf_nonce,
	effective_units, commitment, marriage_atx, received, validity
FROM atxs
WHERE id = ANY ($1::bytea[])

-- name: load_blobs
SELECT id, blob
FROM atxs JOIN atx_blobs USING (seq)
WHERE id = ANY ($1::bytea[])

-- name: load_commitments
SELECT n.node_id, a.publish_epoch, a.commitment
FROM unnest($1::bytea[]) AS n (node_id)
CROSS JOIN LATERAL (
	SELECT publish_epoch, commitment
	FROM atxs_of(n.node_id)
	WHERE commitment IS NOT NULL
	ORDER BY publish_epoch DESC, seq DESC
	LIMIT 1
) AS a

-- name: load_known
-- With EXISTS, the planner could read all ATXs in a network with few identities.
SELECT n.node_id
FROM unnest($1::bytea[]) AS n (node_id)
WHERE (SELECT true FROM atxs_of(n.node_id) ORDER BY publish_epoch LIMIT 1) IS TRUE

-- name: load_last
SELECT q.node_id, q.epoch, p.publish_epoch, p.atx
FROM unnest($1::bytea[], $2::bigint[]) AS q (node_id, epoch)
CROSS JOIN LATERAL (
	SELECT publish_epoch, atx
	FROM last_posts_of(q.node_id, q.epoch)
	ORDER BY publish_epoch DESC, seq, place
	LIMIT 1
) AS p

-- name: load_signed
SELECT q.node_id, q.epoch, a.id
FROM unnest($1::bytea[], $2::bigint[]) AS q (node_id, epoch)
CROSS JOIN LATERAL (
	SELECT id
	FROM atxs_of(q.node_id)
	WHERE publish_epoch = q.epoch
	ORDER BY seq
	LIMIT 1
) AS a

-- name: mark_validity
UPDATE atxs SET validity = m.validity
FROM unnest($1::bytea[], $2::smallint[]) AS m (id, validity)
WHERE atxs.id = m.id

-- name: local_identities
SELECT o.node_id, p.atx, coalesce(c.commitment, i.commitment), c.positioning
FROM (
	SELECT node_id FROM steps
	UNION SELECT node_id FROM initializations
	UNION SELECT node_id FROM initial_posts
	UNION SELECT node_id FROM challenges
	UNION SELECT node_id FROM signing_records
) AS o
LEFT JOIN challenges c USING (node_id)
LEFT JOIN initializations i USING (node_id)
LEFT JOIN LATERAL (
	SELECT atx
	FROM last_posts_of(o.node_id, 1::bigint << 32) -- above every epoch
	ORDER BY publish_epoch DESC, seq DESC
	LIMIT 1
) AS p ON true
ORDER BY o.node_id

-- name: plan
SELECT set_config('plan_cache_mode', 'force_custom_plan', true), set_config('enable_seqscan', 'off', true),
	set_config('enable_hashjoin', 'off', true), set_config('enable_mergejoin', 'off', true)
