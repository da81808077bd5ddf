SELECT coalesce((SELECT place FROM activation.stores WHERE name = s.store ORDER BY present DESC, place LIMIT 1), ''),
	coalesce(s.commitment, p.commitment, i.commitment)
FROM (SELECT $1::bytea AS node_id) AS n
LEFT JOIN activation.spaces AS s USING (node_id)
LEFT JOIN activation.post_services AS p USING (node_id)
LEFT JOIN activation.initialisations AS i USING (node_id)
