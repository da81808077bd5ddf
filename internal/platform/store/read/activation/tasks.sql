SELECT t.id, t.kind, t.state, t.node_id, coalesce(t.worker, ''), coalesce(s.store, ''),
	coalesce(nullif(s.units, 0), i.units, 0), t.done, t.total,
	CASE WHEN t.state = 2 AND t.advanced_at > t.measured_at AND t.measured_done > 0
		THEN (t.done - t.measured_done) / date_part('epoch', t.heartbeat - t.measured_at) ELSE 0 END,
	t.created_at, nullif(t.deadline, 'infinity'), t.heartbeat, t.advanced_at, t.ended_at, t.error
FROM chosen AS t
LEFT JOIN activation.spaces AS s USING (node_id)
LEFT JOIN activation.initialisations AS i USING (node_id)
ORDER BY t.ended_at DESC, t.deadline, t.id
