-- Only the operator names volumes.
WITH r AS (
	INSERT INTO retired (node_id, reason)
	SELECT node_id, $1 FROM identity_options WHERE volume <> ''
	ON CONFLICT DO NOTHING
	RETURNING node_id
)
INSERT INTO audit (node_id, event, detail) SELECT node_id, 'retired', $1 FROM r
