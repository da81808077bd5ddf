-- $1 is the kind of the slots of ATXs.
-- Tasks of the kinds 3 and 4 need no volume. Proofs vary, and a resumed one looks short, so the longest counts.
WITH open AS (
	SELECT DISTINCT ON (node_id) node_id, kind, done, total, heartbeat,
		CASE WHEN not_before > now() THEN error END AS error -- that of a stopped worker has no delay
	FROM activation.tasks WHERE state IN (1, 2) AND kind NOT IN (3, 4) ORDER BY node_id, kind, id DESC
), proofs AS (
	SELECT node_id, max(ended_at - taken_at) AS took FROM activation.tasks WHERE state = 3 AND kind = 2 GROUP BY node_id
)
SELECT encode(o.node_id, 'hex'), o.volume, coalesce(o.coinbase, ''),
	coalesce(s.step, ''), coalesce(s.publish_epoch, 0), coalesce(s.note, ''), coalesce(r.reason, ''),
	d.store IS NOT NULL, coalesce(d.complete, false), coalesce(d.trouble, ''),
	coalesce(t.kind, 0), coalesce(t.error, ''), coalesce(t.done, 0), coalesce(t.total, 0),
	CASE WHEN t.heartbeat > now() - interval '1 min' THEN t.heartbeat END, coalesce(p.took, '0'),
	coalesce(a.publish_epoch, 0), coalesce(a.weight, 0), coalesce(w.layer, 0), coalesce(w.total_reward, 0),
	coalesce(greatest(q.through_major, (SELECT through_major FROM activation.quarantine WHERE node_id = '' AND kind = $1)), 0)
FROM activation.identity_options AS o
LEFT JOIN activation.steps AS s USING (node_id)
LEFT JOIN activation.retired AS r USING (node_id)
LEFT JOIN activation.spaces AS d USING (node_id)
LEFT JOIN open AS t USING (node_id)
LEFT JOIN proofs AS p USING (node_id)
LEFT JOIN (SELECT node_id, through_major FROM activation.quarantine WHERE kind = $1) AS q USING (node_id)
LEFT JOIN LATERAL (
	SELECT publish_epoch, weight FROM activation.atxs WHERE node_id = o.node_id ORDER BY publish_epoch DESC LIMIT 1
) AS a ON true
LEFT JOIN LATERAL (
	SELECT layer, total_reward FROM state.rewards WHERE node_id = o.node_id ORDER BY layer DESC LIMIT 1
) AS w ON true
WHERE o.volume <> ''
