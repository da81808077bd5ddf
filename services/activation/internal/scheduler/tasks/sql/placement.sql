-- name: future_provers
-- The identities that are going to prove from the disks $1. An identity that leaves its home counts where its new copy
-- is, or is being written.
WITH located AS (
	SELECT node_id, disk FROM post_data WHERE disk = ANY ($1::text[])
	UNION
	SELECT node_id, disk FROM copies WHERE disk = ANY ($1) AND NOT used
	UNION
	SELECT node_id, target_disk FROM tasks WHERE kind = 'PostInit' AND state = 'running' AND target_disk = ANY ($1)
)
SELECT node_id, located.disk,
	greatest(data.units, data.growing) AS units,
	coalesce(schedule.option, '') AS option,
	coalesce(schedule.assigned, '') AS assigned,
	coalesce(schedule.last_challenge, '{}') AS last_challenge
FROM located
JOIN post_data AS data USING (node_id)
LEFT JOIN identity_schedules AS schedule USING (node_id)
LEFT JOIN drains AS drain ON drain.disk = data.disk
CROSS JOIN LATERAL (SELECT drain.disk IS NOT NULL OR data.move_to <> '' AS is_leaving) AS move
WHERE CASE WHEN move.is_leaving THEN located.disk <> data.disk ELSE located.disk = data.disk END
	AND NOT EXISTS (SELECT FROM signing_records WHERE node_id = data.node_id AND stopped)
ORDER BY node_id
