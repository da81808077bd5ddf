-- name: schedule_of
SELECT option, assigned, changed, last_challenge FROM activation.identity_schedules WHERE node_id = $1

-- name: schedules
SELECT node_id,
	coalesce(s.option, '') AS option,
	coalesce(s.assigned, '') AS assigned,
	coalesce(s.changed, 0) AS changed,
	coalesce(s.last_challenge, '{}') AS last_challenge,
	coalesce(c.publish_epoch, 0) AS pending
FROM activation.identity_schedules AS s
FULL JOIN activation.challenges AS c USING (node_id)
