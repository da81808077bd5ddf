-- name: epoch_weights
SELECT publish_epoch + 1, greatest(weight, 0)::float8, greatest(units, 0)::float8
FROM activation.atx_epochs
WHERE publish_epoch >= $1::bigint - 1
ORDER BY publish_epoch

-- name: local_atxs
SELECT s.node_id, a.publish_epoch + 1, a.weight, a.tick_count
FROM activation.steps AS s, LATERAL (
	SELECT publish_epoch, weight, tick_count FROM activation.atxs_of(s.node_id) ORDER BY publish_epoch DESC LIMIT $1
) AS a

-- name: poet_rounds
SELECT poet, publish_epoch + 1, ticks
FROM activation.poet_rounds
WHERE publish_epoch >= $1::bigint - 1
ORDER BY publish_epoch DESC, ticks DESC, poet
