SELECT node_id
FROM unnest($1::bytea[]) AS n (node_id)
WHERE NOT EXISTS (SELECT FROM activation.members AS m WHERE m.expires_at > clock_timestamp() AND position(n.node_id IN m.identities) > 0)
