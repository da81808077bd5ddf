-- Connected post-services of identities whose key no running activation has.
SELECT p.node_id, p.units
FROM activation.post_services AS p
WHERE p.seen > clock_timestamp() - interval '15 seconds'
	AND NOT EXISTS (SELECT FROM activation.members AS m WHERE m.expires_at > clock_timestamp() AND position(p.node_id IN m.identities) > 0)
ORDER BY p.node_id
LIMIT 10000
