-- A copy whose sampled_at is -infinity gets a sample as soon as its worker is idle.

-- name: copies_on_disk
SELECT node_id, dir, commitment, units, growing, nonce, complete, invalid, flaw, flaw_class,
	borrowed, bytes, extent, stamp, origin
FROM copies
WHERE disk = $1
	AND place = $2

-- name: known_copies
-- The disk may have been moved from another place, and one without a secret is known only by its place.
SELECT DISTINCT node_id, dir
FROM copies
WHERE disk = $1
	OR place = $2
LIMIT 65536

-- name: copies_of_identity_on_disk
SELECT node_id, dir, commitment, units, growing, nonce, complete, invalid, flaw, flaw_class,
	borrowed, bytes, extent, stamp, origin
FROM copies
WHERE disk = $1
	AND place = $2
	AND node_id = $3

-- name: store_copy
-- Stores what a worker reports of a copy, unless its disk has been forgotten. A new row is preferred if the identity
-- proved with these files before any scan listed them.
INSERT INTO copies (
	node_id, disk, place, dir, commitment, units, growing, nonce, complete, invalid, flaw, flaw_class,
	borrowed, bytes, extent, stamp, origin, preferred)
SELECT @node_id, @disk, @place, @dir, @commitment, @units, @growing, @nonce, @complete, @invalid, @flaw, @flaw_class,
	@borrowed, @bytes, @extent, @stamp, @origin, EXISTS (
		SELECT FROM post_data
		WHERE (node_id, disk, place, dir) = (@node_id, @disk, @place, @dir)
			AND proved_by = @disk
			AND complete)
WHERE EXISTS (SELECT FROM disks WHERE name = @disk AND place = @place)
ON CONFLICT (node_id, disk, place, dir) DO UPDATE
SET commitment = excluded.commitment, units = excluded.units, growing = excluded.growing, nonce = excluded.nonce,
	complete = excluded.complete, invalid = excluded.invalid, flaw = excluded.flaw, flaw_class = excluded.flaw_class,
	borrowed = excluded.borrowed,
	bytes = excluded.bytes, extent = excluded.extent, stamp = excluded.stamp, origin = excluded.origin

-- name: forget_copy
DELETE FROM copies
WHERE (node_id, disk, place, dir) = (@node_id, @disk, @place, @dir)

-- name: forget_samples_of_copy
-- An open sample is deleted too, because it may have read the old files. An operator's check has no key, and stays.
WITH open_sample AS (
	DELETE FROM tasks AS t
	USING post_data AS data
	WHERE t.kind = 'PostCheck'
		AND t.node_id = @node_id
		AND t.key <> ''
		AND t.state IN ('waiting', 'running')
		AND data.node_id = @node_id
		AND (coalesce(t.target_place, data.place), coalesce(t.target_dir, data.dir)) = (@place, @dir)
)
UPDATE copies
SET sampled_at = '-infinity', verified_at = NULL
WHERE (node_id, disk, place, dir) = (@node_id, @disk, @place, @dir)

-- name: forget_proof_of_copy
UPDATE copies
SET preferred = false
WHERE (node_id, disk, place, dir) = (@node_id, @disk, @place, @dir)

-- name: verified_nonces
-- The VRF nonces that are stored for a disk. Each was verified before it was stored.
SELECT node_id, commitment, units, nonce FROM copies WHERE disk = $1 AND complete
UNION
SELECT node_id, commitment, units, nonce FROM post_data WHERE disk = $1 AND complete

-- name: has_unused_copy
SELECT EXISTS (SELECT FROM copies WHERE node_id = $1 AND NOT used)

-- name: copy_passed_check
UPDATE copies
SET sampled_at = clock.clock_timestamp(), verified_at = clock.clock_timestamp(),
	failure = '', wrong = '{}', unprovable = false
WHERE (node_id, disk, place, dir) = (@node_id, @disk, @place, @dir)

-- name: copy_failed_check
UPDATE copies
SET sampled_at = clock.clock_timestamp(), verified_at = NULL,
	failure = @failure, wrong = coalesce(@wrong::bigint[], '{}')
WHERE (node_id, disk, place, dir) = (@node_id, @disk, @place, @dir)

-- name: copy_repaired
-- The damage explains why it has failed to prove, so it gets another trial.
WITH failed_trials AS (
	DELETE FROM tasks
	WHERE kind = 'PostProve'
		AND node_id = @node_id
		AND state = 'failed'
		AND (target_disk, target_place, target_dir) = (@disk, @place, @dir)
)
UPDATE copies
SET sampled_at = '-infinity', failure = '', wrong = '{}', unprovable = false
WHERE (node_id, disk, place, dir) = (@node_id, @disk, @place, @dir)

-- name: copy_failed_proof
UPDATE copies
SET verified_at = NULL, preferred = false, unprovable = true, failure = @failure
WHERE (node_id, disk, place, dir) = (@node_id, @disk, @place, @dir)

-- name: copy_proved
-- The copy becomes the identity's only preferred copy. Its failure is forgotten, unless it has known wrong labels.
WITH proved_size AS (
	UPDATE post_data
	SET full_units = greatest(full_units, @units), proved_by = @disk,
		-- During a move, a proof of the old copy does not settle what the new worker owes.
		placed_on = CASE WHEN placed_on = split_part(@place, ':', 1) THEN ''
			WHEN move_to <> '' OR disk IN (SELECT disk FROM drains) THEN placed_on
			ELSE '' END
	WHERE node_id = @node_id
), previous AS (
	UPDATE copies
	SET preferred = false, unprovable = false
	WHERE node_id = @node_id
		AND (disk, place, dir) <> (@disk, @place, @dir)
		AND preferred
)
UPDATE copies
SET preferred = true, has_proved = true, unprovable = false, failure = CASE WHEN wrong = '{}' THEN '' ELSE failure END
WHERE (node_id, disk, place, dir) = (@node_id, @disk, @place, @dir)
	AND NOT (preferred AND has_proved)

-- name: copy_initialized
-- A used copy that has proved and has only changed its size is preferred again, so that it stays in use.
WITH requested_size AS (
	UPDATE initializations SET units = @units WHERE node_id = @node_id
), full_size AS (
	UPDATE post_data SET full_units = greatest(full_units, @units) WHERE node_id = @node_id
)
UPDATE copies
SET sampled_at = '-infinity', failure = '', wrong = '{}', unprovable = false,
	preferred = used AND (SELECT complete AND proved_by IS NOT NULL FROM post_data WHERE node_id = @node_id)
WHERE (node_id, disk, place, dir) = (@node_id, @disk, @place, @dir)

-- name: copy_released
-- An initialization has left nothing of use on its disk, so any disk may take the task. Data that was complete once
-- keeps its disk.
WITH partial_copy AS (
	DELETE FROM copies
	WHERE (node_id, disk, place) = (@node_id, @disk, @place)
		AND @dir IN (dir, '')
		AND NOT complete
), task AS (
	UPDATE tasks
	SET target_disk = NULL, target_place = NULL, target_dir = NULL,
		returned_by = array_remove(returned_by, split_part(@place, ':', 1)) || split_part(@place, ':', 1)
	WHERE kind = 'PostInit'
		AND node_id = @node_id
)
UPDATE post_data
SET disk = NULL, place = '', dir = '', complete = false
WHERE node_id = @node_id
	AND disk = @disk
	AND NOT finished

-- name: copy_doubted
-- Asks for a sample, and until then no other copy is spare. Known wrong labels are repaired first. A copy whose proof
-- has failed stays behind the other copies until its regular sample.
UPDATE copies
SET sampled_at = CASE WHEN unprovable THEN sampled_at ELSE '-infinity' END
WHERE (node_id, disk, place, dir) = (@node_id, @disk, @place, @dir)
	AND wrong = '{}'
