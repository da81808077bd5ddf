-- name: lock_identities
SELECT FROM post_data
WHERE node_id = ANY ($1::bytea[])
ORDER BY node_id
FOR UPDATE

-- name: store_choice
UPDATE post_data
SET disk = nullif(@disk, ''), place = @place, dir = @dir,
	commitment = nullif(@commitment::bytea, decode(repeat('00', 32), 'hex')), nonce = @nonce,
	units = @units, growing = @growing, full_units = @full_units, labels_per_unit = @labels_per_unit,
	complete = @complete, finished = @finished, reinitialize = @reinitialize, may_compute = @may_compute,
	unavailable_reason = @unavailable_reason
WHERE node_id = @node_id

-- name: mark_used_copy
-- A copy to which the identity turns is no longer to be deleted, unless a drain or a move makes it leave again.
-- A proof still counts after a move within a worker, and after its disk was carried to another worker.
UPDATE copies AS c
SET used = (id = @copy_id),
	deletable = CASE WHEN id <> @copy_id OR c.disk IN (SELECT disk FROM drains) THEN deletable
		WHEN (SELECT moved_to FROM post_data WHERE node_id = @node_id) NOT IN ('', c.disk) THEN deletable
		ELSE 0 END,
	has_proved = EXISTS (
		SELECT FROM copies AS proved
		WHERE proved.node_id = c.node_id
			AND proved.has_proved
			AND (proved.disk = c.disk OR split_part(proved.place, ':', 1) = split_part(c.place, ':', 1)))
WHERE node_id = @node_id
	AND used <> (id = @copy_id)

-- name: adopt_copies
UPDATE copies SET adopted = true WHERE id = ANY ($1::bigint[])

-- name: select_readers_of_used_copy
WITH chosen AS (
	SELECT id, error
	FROM tasks
	WHERE node_id = @node_id
		AND kind = ANY (@kinds::text[])
		AND state IN ('waiting', 'running')
		AND target_disk IS NULL
	FOR UPDATE
)

-- name: forget_results_of_old_copy
WITH checks AS (
	DELETE FROM tasks
	WHERE kind = 'PostCheck'
		AND node_id = $1
		AND state IN ('completed', 'failed', 'cancelled')
)
UPDATE post_data
SET proved_by = NULL
WHERE node_id = $1

-- name: spend_confirmation
-- Use up only the confirmation that we have read. The operator may have confirmed a different size meanwhile.
UPDATE identity_options
SET shrink = false, deletable = 0
WHERE node_id = $1
	AND units = $2
	AND deletable = $3

-- name: store_default_units
-- Stores the size that the settings request of each identity, and returns whether the supervised identity has more.
-- Other identities may well have more, because their setting can be meant for the new identities of a farm.
WITH requested AS (
	SELECT node_id, CASE
		WHEN remote THEN 0
		WHEN node_id = @supervised THEN @supervised_units::bigint
		ELSE @units::bigint
	END AS units
	FROM steps
	JOIN unnest(@node_ids::bytea[]) AS held (node_id) USING (node_id)
), stored AS (
	UPDATE post_data AS data
	SET default_units = requested.units
	FROM requested
	WHERE data.node_id = requested.node_id
		AND data.default_units <> requested.units
)
SELECT count(*) > 0
FROM requested
JOIN post_data AS data USING (node_id)
LEFT JOIN identity_options AS options USING (node_id)
WHERE node_id = @supervised
	AND coalesce(options.units, 0) = 0
	AND requested.units > 0
	AND data.units > requested.units
	AND data.complete
	AND data.growing = 0
