-- name: set_tags
-- Gives each identity of $1 the keys $2 with the values $3, at the time $4. A clock that was set back does not change
-- the order of the changes.
INSERT INTO tag_changes (node_id, key, changed, value)
SELECT n.node_id, t.key, greatest($4::bigint, last.changed + 1, 0), t.value
FROM (SELECT DISTINCT unnest($1::bytea[])) AS n (node_id)
CROSS JOIN unnest($2::text[], $3::text[]) AS t (key, value)
LEFT JOIN last_tags AS last ON last.node_id = n.node_id AND last.key = t.key
WHERE t.value <> coalesce(last.value, '')
ORDER BY n.node_id, t.key
RETURNING node_id, key, value, changed

-- name: merge_tags
INSERT INTO tag_changes (node_id, key, value, changed)
SELECT * FROM unnest($1::bytea[], $2::text[], $3::text[], $4::bigint[]) ORDER BY 1, 2
ON CONFLICT DO NOTHING

-- name: all_tag_changes
SELECT node_id, key, value, changed FROM tag_changes

-- name: digest
SELECT coalesce(sum(changes), 0)::bigint, coalesce(sum(times), 0)::bigint FROM last_tags
