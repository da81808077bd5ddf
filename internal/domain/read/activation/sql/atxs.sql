-- name: atx_blobs
SELECT id, octet_length(blob), substring(blob FROM $2 FOR $3)
FROM activation.atxs JOIN activation.atx_blobs USING (seq)
WHERE id = ANY ($1::bytea[])

-- name: atxs_after
SELECT id, node_id, seq, publish_epoch::bigint, weight, base_height, tick_count, vrf_nonce, received, effective_units::bigint
FROM activation.atxs
WHERE seq > $1
ORDER BY seq
LIMIT $2

-- name: atxs_by_id
SELECT seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count, vrf_nonce, received
FROM activation.atxs
WHERE id = ANY ($1::bytea[])

-- name: count_atxs
SELECT coalesce(sum(atxs), 0)::bigint FROM activation.atx_epochs WHERE publish_epoch = $1::bigint

-- name: count_all_atxs
SELECT coalesce((SELECT atxs FROM activation.atx_total), 0)

-- name: epoch_atxs
-- With publish_epoch = $1, the planner could scan the whole feed.
SELECT id, node_id, seq, publish_epoch::bigint, weight, base_height, tick_count, vrf_nonce, received, effective_units::bigint
FROM activation.atxs
WHERE (publish_epoch, seq) > ($1::bigint, $2::bigint) AND publish_epoch BETWEEN $1::bigint AND $1::bigint
ORDER BY atxs.publish_epoch, seq

-- name: epoch_chunks
-- At most $3 chunks of the epoch $1 that have ATXs after the place $2. first_chunk lets the index skip earlier ones.
WITH first_chunk AS (
	SELECT coalesce(max(after_seq), 0) AS after_seq
	FROM activation.atx_chunks
	WHERE publish_epoch = $1::bigint AND after_seq <= $2::bigint
)
SELECT after_seq, packed
FROM activation.atx_chunks
WHERE publish_epoch = $1 AND after_seq >= (SELECT after_seq FROM first_chunk) AND last_seq > $2
ORDER BY after_seq
LIMIT $3

-- name: epoch_ids
-- The subquery hides the epoch from the planner, which would take one that its statistics lack for empty, and sort it.
-- For the same reason, the end of the epoch is no condition of the scan.
SELECT id, seq
FROM (
	SELECT id, publish_epoch, seq
	FROM activation.atxs
	WHERE (publish_epoch, seq) > ((SELECT $3::bigint), $1::bigint)
	ORDER BY publish_epoch, seq
	LIMIT $2
) AS page
WHERE publish_epoch + 0 = $3
ORDER BY publish_epoch, seq

-- name: highest_atx
-- The highest ATX of an epoch may be malicious. So the first honest ATX that is found is only a lower bound, and all
-- epochs that reach it are compared. The array keeps the planner from expecting that many do.
WITH best_of_epochs AS NOT MATERIALIZED (
	SELECT e.publish_epoch AS epoch, e.highest, a.*
	FROM activation.atx_epochs AS e
	CROSS JOIN LATERAL (
		SELECT *, activation.height_key(base_height, tick_count) AS height
		FROM activation.atxs AS a
		WHERE a.publish_epoch = e.publish_epoch
			AND NOT EXISTS (SELECT FROM activation.malicious AS m WHERE m.node_id = a.node_id)
		ORDER BY height DESC
		LIMIT 1
	) AS a
), high_epochs AS (
	SELECT publish_epoch
	FROM activation.atx_epochs
	WHERE highest >= (SELECT height FROM best_of_epochs ORDER BY highest DESC LIMIT 1)
	ORDER BY highest
)
SELECT id, node_id, publish_epoch, coinbase, weight, base_height, tick_count, effective_units
FROM best_of_epochs
WHERE epoch = ANY (ARRAY(TABLE high_epochs))
ORDER BY height DESC, id
LIMIT 1

-- name: honest_ids
-- The epoch and the id are hidden as in epoch_ids.
SELECT id
FROM (
	SELECT a.id
	FROM activation.atxs a
	WHERE a.publish_epoch = (SELECT $1::bigint) AND a.id_prefix >= (SELECT substr($2::bytea, 1, 2)) AND a.id > (SELECT $2)
		AND NOT EXISTS (SELECT FROM activation.malicious m WHERE m.node_id = a.node_id)
	ORDER BY a.id_prefix
	FETCH FIRST $3 ROWS WITH TIES
) AS a
ORDER BY id
LIMIT $3

-- name: last_atx
-- A hash of the last ATX of some epochs. For 100 epochs or more, the last of all ATXs takes its place.
WITH epochs AS (
	SELECT last_seq
	FROM activation.atx_epochs
	WHERE publish_epoch BETWEEN $1::bigint AND $2::bigint
	ORDER BY publish_epoch
	LIMIT 100
), last AS (
	SELECT CASE WHEN count(*) < 100 THEN max(last_seq) ELSE (SELECT max(seq) FROM activation.atxs) END AS seq
	FROM epochs
)
SELECT coalesce((SELECT hashtextextended(id::text, seq) FROM activation.atxs WHERE seq = (SELECT seq FROM last)), 0)

-- name: last_atx_seq
SELECT coalesce(max(seq), 0) FROM activation.atxs

-- name: count_passed_atxs
-- The ATXs that have the epoch and the prefix of one, and are not after it. The epoch is hidden as in epoch_ids.
SELECT count(*)
FROM activation.atxs
WHERE publish_epoch = (SELECT $1::bigint) AND id_prefix = substr($2::bytea, 1, 2) AND id <= $2

-- name: seek_epoch
-- The epoch at an offset in the list of all ATXs, and the offset within it.
SELECT publish_epoch, $3::bigint - (total - atxs)
FROM (
	SELECT publish_epoch, atxs, (sum(atxs) OVER (ORDER BY publish_epoch ROWS UNBOUNDED PRECEDING))::bigint AS total
	FROM activation.atx_epochs
	WHERE publish_epoch BETWEEN $1::bigint AND $2::bigint
) AS epochs
WHERE total > $3
ORDER BY publish_epoch
LIMIT 1

-- name: seek_coinbase_epoch
SELECT publish_epoch, $3::bigint - (total - atxs)
FROM (
	SELECT publish_epoch, atxs, (sum(atxs) OVER (ORDER BY publish_epoch ROWS UNBOUNDED PRECEDING))::bigint AS total
	FROM activation.atx_coinbases
	WHERE publish_epoch BETWEEN $1::bigint AND $2::bigint AND coinbase = $4
) AS epochs
WHERE total > $3
ORDER BY publish_epoch
LIMIT 1

-- name: seek_atxs
-- The epoch and the prefix at an offset from the start of a prefix, and the offset within them. It reads only the index.
SELECT publish_epoch, id_prefix,
	(SELECT count(*) FROM activation.atxs WHERE publish_epoch = rest.publish_epoch AND id_prefix = rest.id_prefix) - count(*)
FROM (
	SELECT publish_epoch, id_prefix
	FROM activation.atxs
	WHERE (publish_epoch, id_prefix) >= ((SELECT $1::bigint), substr($2::bytea, 1, 2)) AND publish_epoch <= (SELECT $3::bigint)
	ORDER BY publish_epoch, id_prefix
	OFFSET $4 FETCH FIRST ROW WITH TIES
) AS rest
GROUP BY publish_epoch, id_prefix

-- name: list_atxs
-- The inner query has the order of the index, so that an epoch is never sorted. Epochs are hidden as in epoch_ids.
SELECT *
FROM (
	SELECT id, node_id, publish_epoch, coinbase, weight, base_height, tick_count, effective_units
	FROM activation.atxs
	WHERE (publish_epoch, id_prefix) >= ((SELECT @first_epoch::bigint), substr(@after_id::bytea, 1, 2))
		AND publish_epoch <= (SELECT @last_epoch::bigint)
		AND (publish_epoch + 0, id) > ((SELECT @first_epoch), @after_id)
	ORDER BY publish_epoch, id_prefix
	FETCH FIRST (least(@page_size::bigint::numeric + @skipped::bigint, @max_bigint::bigint)::bigint) ROWS WITH TIES
) AS a
ORDER BY publish_epoch, id
LIMIT @page_size OFFSET @skipped

-- name: list_coinbase_atxs
-- The inner query has the order of the index, so that the ATXs of a large pool are never all sorted.
SELECT *
FROM (
	SELECT id, node_id, publish_epoch, coinbase, weight, base_height, tick_count, effective_units
	FROM activation.atxs
	WHERE activation.coinbase_key(coinbase) = activation.coinbase_key(@coinbase)
		AND coinbase = @coinbase
		AND (publish_epoch + 0, id_prefix) >= (@first_epoch::bigint, substr(@after_id::bytea, 1, 2))
		AND publish_epoch + 0 <= @last_epoch::bigint
		AND (publish_epoch + 0, id) > (@first_epoch, @after_id)
	ORDER BY publish_epoch + 0, id_prefix
	FETCH FIRST (least(@page_size::bigint::numeric + @skipped::bigint, @max_bigint::bigint)::bigint) ROWS WITH TIES
) AS a
ORDER BY publish_epoch, id
LIMIT @page_size OFFSET @skipped

-- name: list_named_atxs
WITH named AS MATERIALIZED (
	SELECT *
	FROM activation.atxs
	WHERE id = ANY (@ids::bytea[]) AND (@node_ids::bytea[] IS NULL OR node_id = ANY (@node_ids))
	UNION ALL
	SELECT a.* FROM (SELECT DISTINCT unnest(@node_ids) AS node) AS n
	CROSS JOIN LATERAL (
		-- No identity can have more ATXs on the page than these.
		SELECT *
		FROM activation.atxs_of(n.node)
		WHERE publish_epoch BETWEEN @first_epoch::bigint AND @last_epoch::bigint
			AND (publish_epoch, id) > (@first_epoch, @after_id::bytea)
			AND (@coinbase::bytea IS NULL OR coinbase = @coinbase)
		ORDER BY publish_epoch
		FETCH FIRST (least(@page_size::bigint::numeric + @skipped::bigint, @max_bigint::bigint)::bigint) ROWS WITH TIES
	) AS a
	WHERE @ids IS NULL
)
SELECT id, node_id, publish_epoch, coinbase, weight, base_height, tick_count, effective_units
FROM named
WHERE publish_epoch <= @last_epoch
	AND (publish_epoch, id) > (@first_epoch, @after_id::bytea)
	AND (@coinbase::bytea IS NULL OR coinbase = @coinbase)
ORDER BY publish_epoch, id
LIMIT @page_size OFFSET @skipped

-- name: details_by_id
SELECT a.seq, a.id, a.publish_epoch, a.node_id, a.coinbase, a.weight, a.base_height, a.tick_count, a.vrf_nonce, a.received,
	a.sequence, a.effective_units,
	ARRAY(
		SELECT p.previous
		FROM activation.posts p
		WHERE p.atx = a.id AND p.previous IS NOT NULL
		GROUP BY p.previous
		ORDER BY min(p.prev_index), min(p.place)
	) AS previous
FROM activation.atxs a
WHERE a.id = ANY ($1::bytea[])

-- name: poet_blobs
SELECT ref, octet_length(blob), substring(blob FROM $2 FOR $3)
FROM activation.poet_proofs
WHERE ref = ANY ($1::bytea[])

-- name: pruned
SELECT coalesce(max(publish_epoch) >= $1::bigint, false) FROM activation.atx_epochs WHERE pruned_seq > 0

-- name: with_atx
-- With EXISTS, the planner could read all ATXs in a network with few identities.
SELECT n.node_id
FROM unnest($1::bytea[]) AS n (node_id)
WHERE (SELECT true FROM activation.atxs_of(n.node_id) ORDER BY publish_epoch LIMIT 1) IS TRUE

-- name: atxs_with_prefix
SELECT a.id
FROM (SELECT publish_epoch FROM activation.atx_epochs ORDER BY publish_epoch DESC LIMIT 50) AS e
CROSS JOIN LATERAL (
	SELECT id
	FROM activation.atxs
	WHERE publish_epoch = e.publish_epoch AND id_prefix = substr($1::bytea, 1, 2) AND id BETWEEN $1 AND $2
	OFFSET 0
) AS a
LIMIT 16

-- name: identities_with_prefix
-- It skips from one identity to the next, because each has an ATX for every epoch.
WITH RECURSIVE found AS (
	(SELECT node_id
	FROM activation.atxs
	WHERE activation.node_key(node_id) BETWEEN activation.node_key($1) AND activation.node_key($2)
	ORDER BY activation.node_key(node_id)
	LIMIT 1)
	UNION ALL
	SELECT following.node_id
	FROM found, LATERAL (
		SELECT node_id
		FROM activation.atxs
		WHERE activation.node_key(node_id) > activation.node_key(found.node_id)
			AND activation.node_key(node_id) <= activation.node_key($2)
		ORDER BY activation.node_key(node_id)
		LIMIT 1
	) AS following
)
SELECT node_id FROM found LIMIT 16
