-- name: current_tags
SELECT node_id, jsonb_object_agg(key, value) FROM activation.last_tags WHERE value <> '' GROUP BY node_id

-- name: tag_histories
SELECT node_id, key, value, changed FROM activation.tag_changes WHERE node_id = ANY ($1) ORDER BY changed, key

-- name: tag_keys
SELECT DISTINCT key FROM activation.last_tags
