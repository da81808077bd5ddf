-- name: save_steps
INSERT INTO steps AS s (node_id, name, step, publish_epoch, until, message, remote)
SELECT n.node_id, n.name, n.step, n.publish_epoch, n.until, n.message, n.remote
FROM unnest(@node_ids::bytea[], @names::text[], @steps::text[], @publish_epochs::bigint[], @until::bigint[],
	@messages::text[], @remote::boolean[], @leases::text[], @terms::bigint[])
	AS n (node_id, name, step, publish_epoch, until, message, remote, lease, term)
JOIN lease AS l ON l.name = n.lease AND l.term = n.term
ON CONFLICT (node_id) DO UPDATE SET name = excluded.name, step = excluded.step, publish_epoch = excluded.publish_epoch,
	until = excluded.until, message = excluded.message, message_class = '', remote = excluded.remote,
	since = CASE WHEN s.step = excluded.step AND s.publish_epoch = excluded.publish_epoch
		THEN s.since ELSE clock.clock_timestamp() END

-- name: save_message
-- A stored step is kept, unless it says that the identity is stopped: a worker that has a message is running.
INSERT INTO steps AS s (node_id, name, step, message, message_class)
SELECT @node_id, @name, @step, @message, @message_class
FROM lease
WHERE name = @lease AND term = @term
ON CONFLICT (node_id) DO UPDATE SET message = excluded.message, message_class = excluded.message_class,
	step = CASE s.step WHEN 'stopped' THEN excluded.step ELSE s.step END

-- name: mark_stopped
INSERT INTO steps AS s (node_id, name, step)
SELECT node_id, name, $3
FROM unnest($1::bytea[], $2::text[]) AS stopped (node_id, name)
ON CONFLICT (node_id) DO UPDATE
SET step = excluded.step, publish_epoch = 0, until = 0, message = '', message_class = '',
	since = clock.clock_timestamp()
WHERE s.step <> excluded.step

-- name: save_missed_atxs
-- Rows for later epochs come from a clock that was ahead.
WITH premature AS (DELETE FROM missed_atxs WHERE publish_epoch > @next_epoch)
INSERT INTO missed_atxs (publish_epoch, node_id, cause)
SELECT * FROM unnest(@publish_epochs::bigint[], @node_ids::bytea[], @causes::text[])
ORDER BY 1, 2
ON CONFLICT DO NOTHING
