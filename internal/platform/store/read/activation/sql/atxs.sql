-- name: atx_blobs
SELECT id, octet_length(blob), substring(blob FROM $2 FOR $3)
FROM activation.atxs
WHERE id = ANY ($1::bytea[]) AND blob IS NOT NULL

-- name: atxs_after
SELECT seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count, vrf_nonce, received
FROM activation.atxs
WHERE seq > $1
ORDER BY seq
LIMIT $2

-- name: atxs_by_id
SELECT seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count, vrf_nonce, received
FROM activation.atxs
WHERE id = ANY ($1::bytea[])

-- name: count_atxs
SELECT count(*) FROM activation.atxs WHERE $1::bigint IS NULL OR publish_epoch = $1

-- name: epoch_atxs
SELECT a.id, a.node_id, a.weight, a.effective_units, a.vrf_nonce, a.received, coalesce(m.received, 0), m.node_id IS NOT NULL
FROM activation.atxs AS a LEFT JOIN activation.malicious AS m USING (node_id)
WHERE a.publish_epoch = $1
ORDER BY a.seq

-- name: epoch_ids
SELECT id
FROM activation.atxs
WHERE publish_epoch = $4 AND id > $1 AND seq + 0 <= $3 -- with + 0, the planner cannot choose the feed's index
ORDER BY id
LIMIT $2

-- name: epoch_size
SELECT count(*), coalesce(max(seq), 0) FROM activation.atxs WHERE publish_epoch = $1

-- name: highest_atx
SELECT id, node_id, publish_epoch, coinbase, weight, base_height, tick_count, effective_units
FROM activation.atxs a
WHERE NOT EXISTS (SELECT FROM activation.malicious m WHERE m.node_id = a.node_id)
ORDER BY (base_height::numeric + tick_count) DESC, id
LIMIT 1

-- name: honest_ids
SELECT a.id
FROM activation.atxs a
WHERE a.publish_epoch = $1 AND a.id > $2
	AND NOT EXISTS (SELECT FROM activation.malicious m WHERE m.node_id = a.node_id)
ORDER BY a.id
LIMIT $3

-- name: last_atx
SELECT coalesce((SELECT hashtextextended(id::text, seq) FROM activation.atxs ORDER BY seq DESC LIMIT 1), 0)

-- name: list_atxs
SELECT a.id, a.node_id, a.publish_epoch, a.coinbase, a.weight, a.base_height, a.tick_count, a.effective_units
FROM (
	SELECT id, publish_epoch
	FROM activation.atxs
	WHERE publish_epoch BETWEEN $1 AND $2
		AND ($3::bytea[] IS NULL OR id = ANY ($3))
		AND ($4::bytea[] IS NULL OR node_id = ANY ($4))
		AND ($5::bytea IS NULL OR coinbase = $5)
		AND ($6::bigint IS NULL OR (publish_epoch, id) > ($6, $7::bytea))
	ORDER BY publish_epoch, id
	LIMIT $8 OFFSET $9
) AS k
JOIN activation.atxs a USING (id)
ORDER BY a.publish_epoch, a.id

-- name: details_by_id
SELECT a.seq, a.id, a.publish_epoch, a.node_id, a.coinbase, a.weight, a.base_height, a.tick_count, a.vrf_nonce, a.received,
	a.sequence, a.effective_units,
	ARRAY(SELECT p.previous FROM activation.posts p WHERE p.atx = a.id AND p.previous IS NOT NULL GROUP BY p.previous ORDER BY min(p.prev_index), min(p.place))
FROM activation.atxs a
WHERE a.id = ANY ($1::bytea[])

-- name: poet_blobs
SELECT ref, octet_length(blob), substring(blob FROM $2 FOR $3)
FROM activation.poet_proofs
WHERE ref = ANY ($1::bytea[])
