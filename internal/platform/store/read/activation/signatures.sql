-- Both parts use an index: the newest slots of each kind, and the node's newest refusals.
SELECT s.* FROM generate_series(1, $2::integer) AS k (kind), LATERAL (
	SELECT signed_at, kind, major, minor, hash, '' FROM activation.signed_slots
	WHERE node_id = $1 AND kind = k.kind ORDER BY major DESC, minor DESC LIMIT 2
) AS s
UNION ALL (
	SELECT at, kind, major, minor, hash, detail
	FROM (SELECT * FROM activation.audit WHERE event = 'refused' ORDER BY id DESC LIMIT 10000) AS r
	WHERE node_id = $1 ORDER BY id DESC LIMIT 5
)
ORDER BY 1 DESC
