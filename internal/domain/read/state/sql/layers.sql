-- name: applied_between
SELECT layer, applied_block, state_root
FROM state.layers
WHERE layer BETWEEN $1 AND $2
ORDER BY layer

-- name: first_applied
SELECT coalesce(min(layer), 0)
FROM state.layers

-- name: last_applied
SELECT max(layer)
FROM state.layers

-- name: last_applied_block
-- An empty layer has a block id of zeros.
SELECT coalesce(max(layer), 0)
FROM state.layers
WHERE applied_block <> decode(repeat('00', 20), 'hex')

-- name: last_executed
-- The marker of an effective genesis has no root.
SELECT coalesce(
	(SELECT max(layer) FROM state.layers WHERE state_root IS NOT NULL),
	(SELECT min(layer) FROM state.layers),
	0)

-- name: genesis
SELECT genesis_id, restored
FROM state.genesis

-- name: rules
SELECT coalesce(max(post_rules), ''), coalesce(max(rules), ''),
(SELECT coalesce(max(layer), 0) FROM state.layers),
(SELECT coalesce(max(publish_epoch), 0) FROM activation.atxs) FROM state.genesis
