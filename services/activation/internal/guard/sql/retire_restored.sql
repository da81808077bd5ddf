-- Only the operator names volumes. The backup may be of a time when an identity was retired, and its
-- ticket may have been confirmed since: a new time makes a new ticket.
WITH r AS (
	INSERT INTO retired AS r (node_id, reason)
	SELECT node_id, $1 FROM identity_options WHERE volume <> ''
	ON CONFLICT (node_id) DO UPDATE SET since = excluded.since WHERE r.reason IN ($1, $2)
	RETURNING node_id, reason
)
INSERT INTO audit (node_id, event, detail) SELECT node_id, 'retired', reason FROM r WHERE reason = $1
