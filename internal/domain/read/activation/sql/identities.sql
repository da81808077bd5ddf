-- name: coinbases
SELECT DISTINCT coinbase FROM activation.identity_options WHERE coinbase IS NOT NULL

-- name: options
-- The options are read as JSON, so that a new column reaches the field with its name. JSON has no type for the bytes
-- of the coinbase, and would show a very large deletable as negative. These two must come after the options, because
-- reading the options resets all fields.
SELECT coalesce(to_jsonb(o) - 'coinbase' - 'deletable', '{}'), o.coinbase, o.deletable, coalesce(s.option, '')
FROM (SELECT $1::bytea AS node_id) AS n
LEFT JOIN activation.identity_options AS o USING (node_id)
LEFT JOIN activation.identity_schedules AS s USING (node_id)

-- name: local_details
WITH checks AS (
	SELECT node_id, max(ended_at) AS checked FROM activation.tasks WHERE state = 'completed' AND kind = 'PostCheck' GROUP BY node_id
)
SELECT node_id,
	coalesce(o.key_file, '') AS key_file,
	coalesce(to_jsonb(o) - 'coinbase' - 'deletable', '{}') AS options,
	o.coinbase, -- after the options, as in the statement above
	o.deletable,
	coalesce(r.reason, 'no_history') AS signing,
	to_timestamp(coalesce(r.since, 0) / 1e6) AS signing_since,
	coalesce(d.disk, '') AS disk,
	coalesce(d.place, '') AS place,
	coalesce(d.dir, '') AS dir,
	coalesce(d.complete, false) AS data_complete,
	coalesce(d.unavailable_reason, '') AS data_error,
	c.checked,
	coalesce(a.publish_epoch, 0) AS published,
	coalesce(a.weight, 0) AS weight
FROM (
	SELECT node_id FROM activation.steps UNION SELECT node_id FROM activation.identity_options
	UNION SELECT node_id FROM activation.signing_records WHERE stopped
) AS n
LEFT JOIN activation.identity_options AS o USING (node_id)
LEFT JOIN activation.signing_records AS r USING (node_id)
LEFT JOIN activation.post_data AS d USING (node_id)
LEFT JOIN checks AS c USING (node_id)
LEFT JOIN LATERAL (
	SELECT publish_epoch, weight FROM activation.atxs_of(n.node_id) ORDER BY publish_epoch DESC LIMIT 1
) AS a ON true

-- name: holders
-- A halted identity has a lease only in order to register with PoETs.
SELECT name, holder
FROM activation.lease
WHERE name LIKE 'identity/%'
	AND released_at IS NULL
	AND holder = ANY (ARRAY(SELECT holder FROM activation.lease_holders WHERE expires_at > clock.clock_timestamp()))
	AND name NOT IN (SELECT 'identity/' || encode(node_id, 'hex') FROM activation.signing_records WHERE stopped)
ORDER BY name

-- name: members
SELECT identities
FROM activation.live_members()

-- name: recent_atxs
SELECT a.id FROM unnest($1::bytea[]) AS n (node), activation.atxs_of(n.node) AS a WHERE a.publish_epoch >= $2::bigint

-- name: signing_record
SELECT marks FROM activation.signing_records WHERE node_id = $1

-- name: replicas
-- Replicas that cannot work come last.
SELECT instance
FROM activation.live_members()
ORDER BY waits_until = 'infinity', instance

-- name: without_key
-- The keys are split once and hashed: a search in their bytes for each identity would take quadratic time.
SELECT node_id
FROM unnest($1::bytea[]) AS n (node_id)
WHERE node_id NOT IN (
	SELECT substr(m.ids, i, 32)
	FROM (SELECT identities || '' AS ids FROM activation.live_members() OFFSET 0) AS m,
		generate_series(1, length(m.ids), 32) AS i
)

-- name: unknown
-- Connected post-services of identities whose key no running activation has.
SELECT p.node_id, p.units
FROM activation.renewed_post_services() AS p
WHERE p.seen > clock.clock_timestamp() - interval '12 s'
	AND p.node_id NOT IN (
		SELECT substr(m.ids, i, 32)
		FROM (SELECT identities || '' AS ids FROM activation.live_members() OFFSET 0) AS m,
			generate_series(1, length(m.ids), 32) AS i
	)
ORDER BY p.node_id
LIMIT 10000

-- name: step_history
SELECT publish_epoch, step, began, failure
FROM activation.step_history
WHERE node_id = $1 AND (publish_epoch = 0 OR publish_epoch BETWEEN $2 AND $3)
ORDER BY began

-- name: steps
-- Data that is missing, damaged or contradicts the identity's ATXs replaces the message of the identity.
WITH s AS (
	SELECT node_id, name, step, publish_epoch, until, message, since, remote, false AS stopped, message_class
	FROM activation.steps
	WHERE node_id NOT IN (SELECT node_id FROM activation.signing_records WHERE stopped)
	UNION ALL
	SELECT r.node_id, coalesce(s.name, o.key_file, ''), r.state, 0, 0, r.reason, to_timestamp(r.since / 1e6),
		false, true, ''
	FROM activation.signing_records AS r
	LEFT JOIN activation.steps AS s USING (node_id)
	LEFT JOIN activation.identity_options AS o USING (node_id)
	WHERE r.node_id IN (
		SELECT node_id FROM activation.signing_records WHERE stopped
		INTERSECT
		SELECT substr(m.ids, i, 32)
		FROM (SELECT identities || '' AS ids FROM activation.live_members() OFFSET 0) AS m,
			generate_series(1, length(m.ids), 32) AS i
	)
)
SELECT s.node_id, s.name, s.step, s.publish_epoch, s.until,
	CASE WHEN s.stopped OR s.step = 'chain_broken' THEN s.message
		WHEN p.node_id IS NULL AND d.unavailable_reason <> '' THEN d.unavailable_reason
		WHEN coalesce(p.commitment, d.commitment) <> a.commitment THEN format(
			'its PoST data has the commitment %s, but its ATXs have %s: bring the right data, or delete this data and initialize it again',
			encode(coalesce(p.commitment, d.commitment), 'hex'), encode(a.commitment, 'hex'))
		ELSE s.message END AS message,
	CASE WHEN p.node_id IS NULL AND d.unavailable_reason <> '' THEN coalesce((
			SELECT flaw_class FROM activation.copies AS c
			WHERE (c.node_id, c.disk, c.place, c.dir) = (d.node_id, d.disk, d.place, d.dir)), '')
		ELSE s.message_class END AS message_class,
	s.since, s.remote,
	p.node_id IS NOT NULL AS connected,
	coalesce(p.units, CASE WHEN d.complete THEN d.units END, 0) AS units,
	coalesce(d.unavailable_reason, '') <> '' AS unavailable,
	coalesce((p.node_id IS NOT NULL OR d.unavailable_reason = '') AND coalesce(p.commitment, d.commitment) <> a.commitment, false)
		AS wrong_commitment
FROM s
LEFT JOIN LATERAL (
	SELECT commitment FROM activation.atxs_of(s.node_id) WHERE commitment IS NOT NULL
	ORDER BY publish_epoch DESC, seq DESC LIMIT 1
) AS a ON true
LEFT JOIN activation.renewed_post_services() AS p ON p.node_id = s.node_id AND p.seen > clock.clock_timestamp() - interval '12 s'
LEFT JOIN activation.post_data AS d ON d.node_id = s.node_id
ORDER BY s.name, s.node_id

-- name: key_names
-- An identity has no step before its worker has run.
SELECT name, bool_or(node_id NOT IN (SELECT node_id FROM activation.signing_records WHERE state = 'retired'))
FROM (
	SELECT node_id, name FROM activation.steps
	UNION ALL
	SELECT node_id, key_file FROM activation.identity_options) AS named
GROUP BY name

-- name: names
SELECT node_id, coalesce(nullif(s.name, ''), o.key_file, '')
FROM activation.steps AS s FULL JOIN activation.identity_options AS o USING (node_id)
