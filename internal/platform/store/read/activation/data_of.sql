-- The data that is used for proofs comes first: that of a connected post-service, otherwise that
-- on a disk. Post-services without a recent heartbeat are not connected.
SELECT coalesce(p.units, CASE WHEN s.complete THEN s.units END, i.units, s.units, 0),
	p.units IS NOT NULL OR coalesce(i.complete, false) OR coalesce(s.complete, false), coalesce(t.attempts, 0) > 0,
	coalesce(t.done, 0), coalesce(t.state = 4, false), coalesce(t.error, ''), coalesce(t.input, ''),
	CASE WHEN p.node_id IS NULL THEN coalesce(s.trouble, '') ELSE '' END
FROM (SELECT $1::bytea AS node_id) AS n
LEFT JOIN activation.initialisations i USING (node_id)
LEFT JOIN activation.spaces s USING (node_id)
LEFT JOIN activation.post_services p ON p.node_id = n.node_id AND p.seen > clock_timestamp() - interval '15 s'
LEFT JOIN activation.tasks t ON t.kind = 1 AND t.node_id = n.node_id
WHERE i.node_id IS NOT NULL OR p.node_id IS NOT NULL OR s.complete OR s.trouble <> ''
