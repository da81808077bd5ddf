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

-- name: interruptions
SELECT node_id, cause, began, least(ended, '9999-01-01') FROM activation.interruptions WHERE ended > $1

-- name: last_steps
SELECT EXISTS (SELECT FROM activation.step_history WHERE node_id = m.node AND publish_epoch BETWEEN 1 AND m.publish) AS begun,
	coalesce(own.step, '') AS own_step,
	coalesce(own.failure <> '', false) AS own_failed,
	coalesce(earlier.step, '') AS earlier_step,
	coalesce(earlier.failure <> '', false) AS earlier_failed
FROM unnest($1::bytea[], $2::bigint[], $3::timestamptz[]) WITH ORDINALITY AS m (node, publish, closes, place)
LEFT JOIN LATERAL (
	SELECT step, failure FROM activation.step_history
	WHERE node_id = m.node AND publish_epoch = m.publish ORDER BY began DESC LIMIT 1
) AS own ON true
LEFT JOIN LATERAL (
	SELECT step, failure FROM activation.step_history
	WHERE node_id = m.node AND publish_epoch = m.publish - 1 AND began < m.closes ORDER BY began DESC LIMIT 1
) AS earlier ON true
ORDER BY m.place
