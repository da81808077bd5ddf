-- name: begin_verification
WITH new_attempt AS (
	UPDATE copies SET obstacle = '', obstacle_at = NULL WHERE id = @unused_copy
)
INSERT INTO verifications (node_id, unused_copy, used_copy, challenge, needs_proof, hide_task)
VALUES (@node_id, @unused_copy, @used_copy, @challenge, @needs_proof, nullif(@hide_task::bigint, 0))

-- name: verification_of_task
SELECT v.node_id, v.unused_copy, v.used_copy, v.stage::text, v.challenge, v.needs_proof,
	coalesce(v.hide_task, 0) AS hide_task,
	coalesce(v.stage_task, 0) AS stage_task,
	coalesce(v.hide_attempt, 0) AS hide_attempt,
	used.disk, used.place, used.dir, used.preferred AND used.has_proved AS proved_last,
	unused.deletable, unused.bytes
FROM verifications AS v
JOIN copies AS used ON used.id = v.used_copy
JOIN copies AS unused ON unused.id = v.unused_copy
WHERE v.node_id = $1
	AND $2 IN (v.hide_task, v.stage_task)

-- name: has_open_proof
SELECT EXISTS (
	SELECT FROM tasks
	WHERE kind = 'PostProve'
		AND node_id = $1
		AND state IN ('waiting', 'running')
		AND target_disk IS NULL)

-- name: record_hiding
-- The time of a PostHide runs from now on. It may have waited for days behind the other copies of its disk.
WITH begun AS (
	UPDATE verifications SET hide_attempt = $2 WHERE node_id = $1 RETURNING hide_task
)
UPDATE tasks
SET deadline = clock.clock_timestamp() + $3::bigint * interval '1 millisecond'
WHERE id IN (SELECT hide_task FROM begun)

-- name: expire_hiding
-- An ended task is deleted only after its deadline.
UPDATE tasks
SET deadline = clock.clock_timestamp()
WHERE kind = 'PostHide'
	AND node_id = $1
	AND deadline = 'infinity'

-- name: store_used_checksums
UPDATE verifications SET checksums = coalesce($2::bytea, '') WHERE node_id = $1

-- name: used_checksums
SELECT checksums FROM verifications WHERE node_id = $1

-- name: set_verification_stage
UPDATE verifications
SET stage = $2::text::verification_stage, stage_task = nullif($3::bigint, 0)
WHERE node_id = $1

-- name: store_suspects
UPDATE copies SET suspects = $2::bigint[] WHERE id = $1

-- name: source_compared
-- The worker of the source computes the wrong labels again before it leaves their files out of a verification.
UPDATE copies AS c
SET suspects = '{}',
	left_out = (@wrong::bigint[] || c.left_out)[:(@max_wrong::integer)],
	comparisons = c.comparisons + 1
FROM tasks AS t
WHERE t.id = @task_id
	AND (c.node_id, c.disk, c.dir) = (t.node_id, t.source_disk, t.source_dir)
	AND c.suspects <> '{}'
RETURNING c.id, c.comparisons

-- name: delay_verification
UPDATE copies SET obstacle = $2, obstacle_at = clock.clock_timestamp() WHERE id = $1

-- name: mark_spare
WITH passed AS (
	DELETE FROM verifications WHERE node_id = $1 RETURNING unused_copy, used_copy
)
UPDATE copies
SET spare_for = passed.used_copy
FROM passed
WHERE id = passed.unused_copy

-- name: mark_compared
WITH passed AS (
	DELETE FROM verifications WHERE node_id = $1 RETURNING unused_copy, used_copy
)
UPDATE copies
SET compared_with = passed.used_copy
FROM passed
WHERE id = passed.unused_copy

-- name: forget_deleted_copy
WITH passed AS (
	DELETE FROM verifications WHERE node_id = $1 RETURNING unused_copy
)
DELETE FROM copies WHERE id IN (SELECT unused_copy FROM passed)

-- name: abandon_verification
-- $2 is why it has failed, or empty.
WITH abandoned AS (
	DELETE FROM verifications WHERE node_id = $1 RETURNING unused_copy
)
UPDATE copies
SET obstacle = $2, obstacle_at = clock.clock_timestamp(), spare_for = NULL, deletable = 0
WHERE id IN (SELECT unused_copy FROM abandoned)
	AND $2 <> ''

-- name: forget_verifications_of_copy
-- The files of a copy have changed. So no verification in which it had either part counts any more, whether it has
-- passed or is open. The plan ends an open one once its tasks are gone. An operator who has confirmed the deletion of
-- the copy has seen other files.
WITH changed AS (
	SELECT id FROM copies WHERE (node_id, disk, place, dir) = (@node_id, @disk, @place, @dir)
), tasks_of_open_verification AS (
	DELETE FROM tasks
	WHERE id IN (
		SELECT unnest(ARRAY[hide_task, stage_task])
		FROM verifications
		WHERE node_id = @node_id
			AND (SELECT id FROM changed) IN (used_copy, unused_copy))
)
UPDATE copies
SET spare_for = NULL, compared_with = NULL,
	deletable = CASE WHEN id IN (SELECT id FROM changed) THEN 0 ELSE deletable END
WHERE node_id = @node_id
	AND (SELECT id FROM changed) IN (id, spare_for, compared_with)
