-- Missing or damaged data replaces the note of the identity.
WITH s AS (
	SELECT node_id, name, step, publish_epoch, until, note, since, remote
	FROM activation.steps
	WHERE node_id NOT IN (SELECT node_id FROM activation.retired)
	UNION ALL
	SELECT r.node_id, coalesce(s.name, ''), 'retired', 0, 0, r.reason, r.since, false
	FROM activation.retired AS r
	LEFT JOIN activation.steps AS s ON s.node_id = r.node_id
	WHERE EXISTS (
		SELECT FROM activation.members AS m WHERE m.expires_at > clock_timestamp() AND position(r.node_id IN m.identities) > 0
	)
)
SELECT s.node_id, s.name, s.step, s.publish_epoch, s.until,
	CASE WHEN p.node_id IS NULL AND d.trouble <> '' AND s.step <> 'retired' THEN d.trouble ELSE s.note END, s.since, s.remote,
	p.node_id IS NOT NULL, coalesce(p.units, CASE WHEN d.complete THEN d.units END, 0), coalesce(d.trouble, '') <> ''
FROM s
LEFT JOIN activation.post_services AS p ON p.node_id = s.node_id AND p.seen > clock_timestamp() - interval '15 s'
LEFT JOIN activation.spaces AS d ON d.node_id = s.node_id
ORDER BY s.name, s.node_id
