-- name: missed_atxs
SELECT node_id, publish_epoch, cause
FROM activation.missed_atxs
WHERE publish_epoch BETWEEN $1 AND $2
	AND node_id BETWEEN coalesce($3::bytea, '') AND coalesce($3, decode(repeat('ff', 32), 'hex'))

-- name: interruptions
SELECT node_id, cause, began, least(ended, '9999-01-01') FROM activation.interruptions WHERE ended > $1

-- name: unexplained_atxs
SELECT d.node, d.publish,
	coalesce((
		SELECT max(began) FROM activation.step_history WHERE node_id = d.node AND publish_epoch >= greatest(d.publish - 1, 1)
	), 'epoch') AS newest,
	coalesce(own.step, '') AS own_step,
	coalesce(own.began, 'epoch') AS own_began,
	coalesce(own.failure <> '', false) AS own_failed,
	coalesce(earlier.step, '') AS earlier_step,
	coalesce(earlier.began, 'epoch') AS earlier_began,
	coalesce(earlier.failure <> '', false) AS earlier_failed
FROM unnest($1::bytea[], $2::bigint[], $3::timestamptz[]) AS d (node, publish, closes)
LEFT JOIN LATERAL (
	SELECT publish_epoch FROM activation.atxs_of(d.node) WHERE publish_epoch <= d.publish ORDER BY publish_epoch DESC LIMIT 1
) AS published ON true
LEFT JOIN LATERAL (
	SELECT step, began, failure FROM activation.step_history
	WHERE node_id = d.node AND publish_epoch = d.publish ORDER BY began DESC LIMIT 1
) AS own ON true
LEFT JOIN LATERAL (
	SELECT step, began, failure FROM activation.step_history
	WHERE node_id = d.node AND publish_epoch = d.publish - 1 AND began < d.closes ORDER BY began DESC LIMIT 1
) AS earlier ON true
WHERE NOT EXISTS (SELECT FROM activation.missed_atxs WHERE publish_epoch = d.publish AND node_id = d.node)
	AND coalesce(published.publish_epoch < d.publish, EXISTS (
		SELECT FROM activation.step_history WHERE node_id = d.node AND publish_epoch BETWEEN 1 AND d.publish
	))
