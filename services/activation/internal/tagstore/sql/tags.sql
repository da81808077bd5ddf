-- name: set
-- Gives each identity of $1 the keys $2 with the values $3, at the time $4. A clock that was set back does not change
-- the order of the changes.
INSERT INTO tag_changes (node_id, key, changed, value)
SELECT n.node_id, t.key, greatest($4::bigint, last.changed + 1, 0), t.value
FROM (SELECT DISTINCT unnest($1::bytea[])) AS n (node_id)
CROSS JOIN unnest($2::text[], $3::text[]) AS t (key, value)
LEFT JOIN LATERAL (
	SELECT value, changed FROM tag_changes AS c WHERE c.node_id = n.node_id AND c.key = t.key ORDER BY changed DESC LIMIT 1
) AS last ON true
WHERE t.value <> coalesce(last.value, '')
RETURNING node_id, key, value, changed

-- name: merge
INSERT INTO tag_changes (node_id, key, value, changed)
SELECT * FROM unnest($1::bytea[], $2::text[], $3::text[], $4::bigint[])
ON CONFLICT DO NOTHING

-- name: all
SELECT node_id, key, value, changed FROM tag_changes

-- name: digest
-- Adds the lower 32 bits of each time, so that the sum fits.
SELECT count(*), coalesce(sum(changed & 4294967295), 0)::bigint FROM tag_changes
