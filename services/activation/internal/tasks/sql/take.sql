-- A lost worker's task stays assigned until another worker takes it: a proof that took days
-- must not be dropped because the queue was unavailable for a while.
WITH next AS (
	SELECT t.id, t.state = 2 AS lost
	FROM tasks AS t
	LEFT JOIN spaces AS s ON s.node_id = t.node_id
	LEFT JOIN identity_options AS o ON o.node_id = t.node_id
	WHERE (t.state = 1 OR t.state = 2 AND t.heartbeat < clock_timestamp() - $5::bigint * interval '1 millisecond')
		AND t.kind = ANY ($2::smallint[])
		AND t.not_before <= clock_timestamp() AND t.deadline > clock_timestamp()
		AND CASE t.kind
			-- Missing or damaged data is initialised again only if an operator orders it.
			WHEN 1 THEN $3::text <> '' AND coalesce(s.store, $3) = $3 AND coalesce(s.trouble, '') = ''
				-- New data is made on the identity's volume, and a named volume has no other.
				AND (s.store IS NOT NULL OR coalesce(o.volume, '') = (
					SELECT coalesce(max(substring(place FROM '^volume/(.*)')), '') FROM stores WHERE name = $3 AND present))
			-- A post-service that proved before is preferred for half of the time.
			WHEN 2 THEN s.store = $3 AND s.complete AND NOT EXISTS (
				SELECT FROM post_services AS p
				WHERE p.node_id = t.node_id AND p.proved AND p.seen > clock_timestamp() - $5::bigint * interval '1 millisecond'
					AND CASE WHEN t.deadline = 'infinity' THEN true
						ELSE clock_timestamp() < t.created_at + (t.deadline - t.created_at) / 2 END)
			WHEN 5 THEN $3 <> '' AND coalesce(s.store, $3) = $3
			WHEN 6 THEN s.store = $3
			ELSE true
		END
	ORDER BY t.deadline, t.id
	LIMIT $4
	FOR UPDATE OF t SKIP LOCKED
), taken AS (
	UPDATE tasks AS t SET state = 2, worker = $1, attempts = t.attempts + 1, heartbeat = clock_timestamp(), error = '',
		taken_at = clock_timestamp(), advanced_at = clock_timestamp(), measured_done = 0
	FROM next WHERE t.id = next.id
	RETURNING t.id, t.attempts, t.kind, t.node_id, t.deadline, t.input, next.lost
), claimed AS (
	-- The disk where data is started is the only one for it.
	INSERT INTO spaces AS s (node_id, store)
	SELECT node_id, $3 FROM taken WHERE kind = 1
	ON CONFLICT (node_id) DO UPDATE SET store = excluded.store WHERE s.store IS NULL
)
SELECT id, attempts, kind, node_id, CASE WHEN deadline = 'infinity' THEN 0
	ELSE greatest(1, extract(epoch FROM deadline - clock_timestamp()) * 1000)::bigint END, input, lost
FROM taken ORDER BY deadline, id
