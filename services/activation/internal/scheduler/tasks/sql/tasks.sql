-- name: select_by_id
WITH chosen AS (SELECT @id::bigint AS id)

-- name: select_by_ids
WITH chosen AS (SELECT unnest(@ids::bigint[]) AS id)

-- name: select_open_of_identities
WITH chosen AS (
	SELECT id
	FROM tasks
	WHERE node_id = ANY (@node_ids::bytea[])
		AND kind = ANY (@kinds::text[])
		AND state IN ('waiting', 'running')
)

-- name: insert_or_lock
-- Returns the task with a key, which is new or exists already. An existing task only gets the newer times and trace.
INSERT INTO tasks AS t (kind, node_id, key, input, units, dir, traceparent, phase, deadline, due)
VALUES (@kind, @node_id, @key, @input, @units, @dir, @traceparent, coalesce(@phase::bigint, 0),
	coalesce(clock.clock_timestamp() + nullif(@timeout_ms::bigint, 0) * interval '1 millisecond', 'infinity'),
	clock.clock_timestamp() + nullif(@due_ms::bigint, 0) * interval '1 millisecond')
ON CONFLICT (kind, node_id, key) DO UPDATE
SET phase = coalesce(@phase::bigint, t.phase), deadline = greatest(t.deadline, excluded.deadline), due = excluded.due,
	traceparent = CASE WHEN t.state IN ('waiting') AND excluded.traceparent = '' THEN t.traceparent
		ELSE excluded.traceparent END
RETURNING id, state, coalesce(result, '') AS result, error AS text, error_class,
	input = @input AS same_input, deletable, done,
	created_at, nullif(deadline, 'infinity') AS deadline, clock.clock_timestamp() AS now

-- name: set_input
UPDATE tasks
SET input = @input, units = @units, dir = @dir, deletable = 0
WHERE id = @id

-- name: set_work
UPDATE tasks
SET target_disk = nullif(@target_disk, ''),
	target_place = nullif(@target_place, ''),
	target_dir = CASE WHEN @target_disk <> '' THEN @target_dir END,
	source_disk = @source_disk,
	source_dir = @source_dir,
	deletable = @deletable
WHERE id = @id
	AND state IN ('waiting', 'running')

-- name: lock_task
SELECT t.id, t.kind, t.node_id, t.input, t.state, t.attempts,
	coalesce(t.worker, '') AS worker,
	t.deadline <= clock.clock_timestamp() AS late,
	t.target_disk IS NOT NULL AS targeted,
	coalesce(t.target_disk, data.disk, '') AS disk,
	coalesce(t.target_place, data.place, '') AS place,
	coalesce(t.target_dir, data.dir, '') AS dir,
	coalesce(c.commitment, data.commitment) AS commitment,
	coalesce(c.units, data.units, 0) AS units
FROM tasks AS t
LEFT JOIN post_data AS data USING (node_id)
LEFT JOIN copies AS c ON (c.node_id, c.disk, c.place, c.dir) = (t.node_id, t.target_disk, t.target_place, t.target_dir)
WHERE t.id = $1
FOR UPDATE OF t

-- name: ended
SELECT id, state, coalesce(result, '') AS result, error AS text, error_class
FROM tasks
WHERE id = ANY ($1::bigint[])
	AND state IN ('completed', 'failed', 'cancelled')

-- name: proving_identities
SELECT DISTINCT node_id
FROM tasks
WHERE kind = 'PostProve'
	AND state IN ('waiting', 'running')
	AND target_disk IS NULL

-- name: is_challenge_being_proved
-- The proof of a lost worker is still running, and does not count.
SELECT EXISTS (
	SELECT FROM tasks AS t
	JOIN workers AS w ON w.name = t.worker
	WHERE t.kind = 'PostProve'
		AND t.node_id = $1
		AND t.key = $2
		AND w.seen > clock.clock_timestamp() - $3::interval)

-- name: select_outdated_trials
-- A trial that starts again has at least the cycle gap.
WITH chosen AS (
	SELECT trial.id, proof.input, proof.due, greatest(trial.deadline, proof.due) AS deadline, trial.requested_by
	FROM tasks AS proof
	JOIN tasks AS trial USING (kind, node_id)
	WHERE proof.id = @proof_id
		AND proof.state <> 'completed'
		AND proof.deadline <> 'infinity'
		AND trial.state::text IN ('waiting', 'running')
		AND trial.target_disk IS NOT NULL
		AND trial.input <> proof.input
		AND NOT EXISTS (SELECT FROM verifications WHERE stage_task = trial.id)
	FOR UPDATE OF trial
)

-- name: count_open
SELECT kind, state,
	count(*) AS open,
	coalesce(extract(epoch FROM clock.clock_timestamp() - min(created_at)), 0)::float8 AS age,
	sum(done)::float8 AS done,
	sum(total)::float8 AS total
FROM tasks
WHERE state IN ('waiting', 'running')
GROUP BY kind, state

-- name: lock_identity_of_task
-- A K2Pow changes no copy, and an identity has many of them at once.
SELECT FROM post_data
WHERE node_id = (SELECT node_id FROM tasks WHERE id = $1 AND kind <> 'K2Pow')
FOR UPDATE
