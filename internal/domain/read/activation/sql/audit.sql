-- name: actions
-- The sum keeps the planner from searching all results by their id.
SELECT a.id, a.at, a.detail::json AS request,
	(SELECT detail::json
		FROM activation.audit
		WHERE event = 'action_result' AND major = a.id
		ORDER BY id + 0 DESC
		LIMIT 1) AS result,
	EXISTS (SELECT FROM activation.running_actions WHERE action = a.id) AS running
FROM activation.audit AS a
WHERE a.event = 'action' AND a.id < $1
ORDER BY a.id DESC
LIMIT $2

-- name: running_actions
SELECT r.action, a.at, r.goal
FROM activation.running_actions AS r
JOIN activation.audit AS a ON a.event = 'action' AND a.id = r.action
ORDER BY r.action

-- name: requested_tasks
-- Each identity has one initialization, and one check without a key.
SELECT node_id, state, error, ended_at
FROM activation.tasks
WHERE kind = $1
	AND node_id = ANY ($2::bytea[])
	AND (kind = 'PostInit' OR key = '')

-- name: ended_actions
-- The highest id alone would miss a result that is committed after a later one. So it sums up the last 100, which are
-- more than are ever written at once.
SELECT coalesce(sum(id), 0)::bigint
FROM (SELECT id FROM activation.audit WHERE event = 'action_result' ORDER BY id DESC LIMIT 100) AS last

-- name: incidents
-- The windows are for how long an incident is a problem. A failed task ends with the next success of its kind.
-- A failed check stays until another one replaces it, or the data is repaired.
SELECT DISTINCT ON (node_id) 'refused' AS event, node_id AS node, kind, '' AS task_kind,
	detail AS text, 0::bigint AS epoch, '' AS error_class, '' AS disk, at
FROM (SELECT * FROM activation.audit WHERE event = 'refused' ORDER BY id DESC LIMIT 1000) AS r
WHERE at > clock.now() - interval '10 min'
UNION ALL
SELECT 'missed', node_id, 0, '', 'no ATX for epoch ' || epoch, epoch, '', '', clock.now()
FROM activation.missed_epochs AS m
-- Nothing is left to fix if the network stood still, or if the identity is new on this node.
WHERE epoch >= $1::bigint AND EXISTS (
	SELECT FROM activation.step_history
	WHERE node_id = m.node_id AND publish_epoch BETWEEN 1 AND m.epoch - 1)
	-- An identity that cannot sign yet registers for its next round first, and may still publish the ATX in time.
	AND NOT EXISTS (SELECT FROM activation.challenges WHERE node_id = m.node_id AND withheld IS NOT NULL)
	AND NOT EXISTS (SELECT FROM activation.atxs_of(m.node_id) WHERE publish_epoch = m.epoch - 1)
UNION ALL
SELECT 'task', node_id, 0, kind, error, 0, error_class,
	-- The data may have moved since. Only checks are deleted when it does.
	coalesce(target_disk, (SELECT disk FROM activation.post_data WHERE node_id = t.node_id AND t.kind = 'PostCheck'), ''),
	coalesce(ended_at, clock.now())
FROM activation.tasks AS t
WHERE state = 'failed' AND (ended_at > clock.now() - interval '15 min' OR kind = 'PostCheck')
	AND kind <> 'PostHide' -- it harms no identity, and the unused copy shows the reason
	AND NOT EXISTS (
		SELECT FROM activation.tasks
		WHERE kind = CASE t.kind WHEN 'PostCheck' THEN 'PostRepair' ELSE t.kind END
			AND node_id = t.node_id AND state = 'completed' AND ended_at > t.ended_at)
UNION ALL
SELECT 'lease', decode(substr(name, 10), 'hex'), 0, '', 'no process holds its lease', 0, '', '', clock.now()
FROM activation.lease
JOIN activation.lease_holders USING (holder)
WHERE coalesce(released_at, expires_at) < clock.now() - interval '10 s' AND name LIKE 'identity/%'

-- name: refusals
SELECT at, kind, major, minor, hash, detail
FROM (SELECT * FROM activation.audit WHERE event = 'refused' ORDER BY id DESC LIMIT 10000) AS r
WHERE node_id = $1 ORDER BY id DESC LIMIT 5
