-- name: merge_schedule
INSERT INTO identity_schedules AS s (node_id, option, assigned, changed, last_challenge)
VALUES (@node_id, @option, @assigned, @changed, @last_challenge)
ON CONFLICT (node_id) DO UPDATE SET
	option = CASE WHEN excluded.changed > s.changed THEN excluded.option ELSE s.option END,
	changed = greatest(excluded.changed, s.changed),
	assigned = CASE WHEN excluded.changed > s.changed
		OR excluded.last_challenge -> 'publish_epoch' >= s.last_challenge -> 'publish_epoch'
		THEN excluded.assigned ELSE s.assigned END,
	last_challenge = CASE WHEN excluded.last_challenge -> 'publish_epoch' >= s.last_challenge -> 'publish_epoch'
		THEN excluded.last_challenge ELSE s.last_challenge END
RETURNING option, assigned, changed, last_challenge
