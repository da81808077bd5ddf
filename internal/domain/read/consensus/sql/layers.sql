-- name: aggregated_hashes
SELECT layer, aggregated_hash
FROM consensus.layers
WHERE layer BETWEEN $1 AND $2 AND aggregated_hash IS NOT NULL

-- name: aggregated_hashes_of
SELECT layer, aggregated_hash
FROM consensus.layers
WHERE layer = ANY ($1::bigint[]) AND aggregated_hash IS NOT NULL

-- name: layers
-- For an ascending list, the caller removes each DESC.
SELECT k.layer, coalesce(c.processed, false) AS processed, c.aggregated_hash, s.applied_block, s.state_root, k.has_block
FROM (
	SELECT l.layer, b.layer IS NOT NULL AS has_block
	FROM (
		(SELECT layer FROM consensus.layers WHERE layer BETWEEN $1 AND $2 ORDER BY layer DESC LIMIT $3::bigint + $4::bigint)
		UNION
		(SELECT layer FROM state.layers WHERE layer BETWEEN $1 AND $2 ORDER BY layer DESC LIMIT $3::bigint + $4::bigint)
		ORDER BY layer DESC
		LIMIT $3::bigint + $4::bigint
	) AS l
	LEFT JOIN (SELECT layer FROM state.blocks WHERE layer BETWEEN $1 AND $2 ORDER BY layer DESC) AS b USING (layer)
	ORDER BY l.layer DESC
	LIMIT $3 OFFSET $4
) AS k
LEFT JOIN consensus.layers c USING (layer)
LEFT JOIN state.layers s USING (layer)
ORDER BY k.layer DESC

-- name: layer_spans
-- The parts are the runs of applied layers, the layers between them that only consensus has, and the further blocks of
-- a layer. A run begins with the marker of a genesis or a restart, which has no root. The last start is beyond all
-- layers. OFFSET 0 makes the planner look up each gap in the index.
-- The offset $3 cannot skip more than $3 layers, so later layers with several blocks do not matter.
-- For an ascending list, the caller removes each DESC.
WITH starts AS (
	SELECT layer FROM state.layers WHERE state_root IS NULL
	UNION
	(SELECT layer FROM state.layers ORDER BY layer LIMIT 1)
	UNION
	SELECT 4294967296
), runs AS (
	SELECT lag(layer) OVER (ORDER BY layer) AS first,
		coalesce((SELECT max(layer) FROM state.layers WHERE layer < starts.layer), -1) AS last,
		layer AS next
	FROM starts
)
SELECT first, last, 1::bigint AS rows FROM runs WHERE first IS NOT NULL
UNION ALL
SELECT layer, layer, 1
FROM runs, LATERAL (SELECT layer FROM consensus.layers WHERE layer > last AND layer < next OFFSET 0) AS unapplied
UNION ALL
(
	SELECT layer, layer, blocks - 1
	FROM state.contested_layers AS c
	WHERE layer BETWEEN $1 AND $2
		AND coalesce(
			(SELECT true FROM state.layers WHERE layer = c.layer),
			(SELECT true FROM consensus.layers WHERE layer = c.layer))
	ORDER BY c.layer DESC
	LIMIT $3
)

-- name: last_ballot_layer
SELECT coalesce(max(layer), 0) FROM consensus.ballots

-- name: progress
SELECT coalesce((SELECT layer FROM consensus.layers WHERE processed ORDER BY layer DESC LIMIT 1), 0),
	greatest((SELECT max(layer) FROM consensus.ballots WHERE layer <= $1),
		(SELECT max(layer) FROM consensus.layers WHERE processed), 0)

-- name: summary
SELECT l.layer,
	(SELECT count(*) FROM consensus.ballots b WHERE b.layer = l.layer) AS ballots,
	c.block,
	c.blob IS NOT NULL AS certified,
	coalesce(own.processed, false) AS processed
FROM generate_series($1::bigint, $2::bigint) AS l (layer)
LEFT JOIN consensus.layers own ON own.layer = l.layer
LEFT JOIN LATERAL (
	SELECT block, blob FROM consensus.certificates c
	WHERE c.layer = l.layer AND c.valid
	ORDER BY c.blob IS NULL, c.block
	LIMIT 1
) c ON true
ORDER BY l.layer

-- name: certificate
SELECT blob
FROM consensus.certificates
WHERE layer = $1 AND block = $2

-- name: certificates
SELECT block, blob IS NOT NULL, valid
FROM consensus.certificates
WHERE layer = $1
ORDER BY block

-- name: layer_outcomes
SELECT coalesce(a.outcome, ''), c.block, s.applied_block
FROM generate_series($1::bigint, $2::bigint) AS l (layer)
LEFT JOIN (SELECT * FROM consensus.attempts WHERE layer BETWEEN $1 AND $2) AS a USING (layer)
LEFT JOIN (SELECT * FROM state.layers WHERE layer BETWEEN $1 AND $2) AS s USING (layer)
LEFT JOIN (
	SELECT DISTINCT ON (layer) layer, block FROM consensus.certificates
	WHERE layer BETWEEN $1 AND $2 AND valid
	ORDER BY layer, blob IS NULL, block
) AS c USING (layer)
ORDER BY layer

-- name: last_settled
SELECT coalesce(max(layer), 0)
FROM consensus.block_validity
WHERE valid
  AND layer <= (SELECT max(layer) FROM consensus.layers WHERE aggregated_hash IS NOT NULL)

-- name: valid_blocks
SELECT b.id, b.layer, b.height
FROM consensus.block_validity v
JOIN state.blocks b ON b.id = v.block
WHERE v.valid
  AND v.layer > $1 AND v.layer <= $2
  AND b.layer > $1 AND b.layer <= $2
ORDER BY b.layer, b.height, b.id
