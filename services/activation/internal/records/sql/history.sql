SELECT coalesce((SELECT key_file FROM identity_options WHERE node_id = $1), ''),
	coalesce((SELECT term FROM lease WHERE name = $2), 0),
	coalesce(r.reason, ''), coalesce(r.since, 'epoch'),
	(SELECT max(publish_epoch) FROM posts WHERE node_id = $1)
FROM (SELECT) AS one LEFT JOIN retired AS r ON r.node_id = $1
