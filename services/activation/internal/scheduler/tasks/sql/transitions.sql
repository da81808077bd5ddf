-- Only the statements of this file change the state of a task. transitions.go has them as a table.
--
-- A transition is the second half of a statement. The first half is a selection, whose name begins with select_, and
-- which defines "chosen". States are compared as text here, so that Postgres finds the chosen tasks by their ids, and
-- never by an index of all open tasks.

-- name: take
-- The selection also returns the task's copy, and whether its previous worker was lost.
UPDATE tasks AS t
SET state = 'running', worker = @worker, attempts = t.attempts + 1, heartbeat = clock.clock_timestamp(),
	-- After several attempts, a new one does not show that a known fault has ended. Its heartbeats do.
	error = CASE WHEN t.attempts > 1 AND t.error_class <> '' THEN t.error ELSE '' END,
	error_class = CASE WHEN t.attempts > 1 THEN t.error_class ELSE '' END,
	taken_at = clock.clock_timestamp(), advanced_at = clock.clock_timestamp(), measured_done = 0
FROM chosen
WHERE t.id = chosen.id
	AND t.state::text IN ('waiting', 'running')
RETURNING t.id, t.attempts, t.kind, t.node_id, t.input, chosen.worker_lost,
	nullif(t.deadline, 'infinity') AS deadline, t.due, clock.clock_timestamp() AS now,
	chosen.disk, chosen.place, chosen.dir, t.source_disk, t.source_dir, t.deletable, t.traceparent

-- name: take_remote
-- A post-service has no copy in the inventory, and reports no progress that could be measured.
UPDATE tasks AS t
SET state = 'running', worker = @worker, attempts = t.attempts + 1, heartbeat = clock.clock_timestamp(),
	error = '', error_class = ''
FROM chosen
WHERE t.id = chosen.id
	AND t.state::text IN ('waiting', 'running')
RETURNING t.id, t.attempts, t.kind, t.node_id, t.input, chosen.worker_lost,
	nullif(t.deadline, 'infinity') AS deadline, clock.clock_timestamp() AS now

-- name: retry
UPDATE tasks AS t
SET state = 'waiting', worker = NULL, heartbeat = NULL, error = @error, error_class = @error_class,
	traceparent = '', -- a task may fail for months, and its trace must not grow for ever
	not_before = clock.clock_timestamp() + @delay_ms::bigint * interval '1 millisecond'
FROM chosen
WHERE t.id = chosen.id
	AND t.state::text = 'running'

-- name: reject
UPDATE tasks AS t
SET state = 'waiting', worker = NULL, heartbeat = NULL, error = @error, error_class = @error_class, done = 0,
	suspect = @suspect, suspected_at = clock.clock_timestamp()
FROM chosen
WHERE t.id = chosen.id
	AND t.state::text = 'running'

-- name: requeue
-- The selection also returns the error that operators see while the task waits.
UPDATE tasks AS t
SET state = 'waiting', worker = NULL, heartbeat = NULL, error = chosen.error, error_class = '', not_before = '-infinity'
FROM chosen
WHERE t.id = chosen.id
	AND t.state::text IN ('waiting', 'running')

-- name: restart
UPDATE tasks AS t
SET state = 'waiting', worker = NULL, heartbeat = NULL, done = 0
FROM chosen
WHERE t.id = chosen.id
	AND t.state::text IN ('waiting', 'running')

-- name: complete
UPDATE tasks AS t
SET state = 'completed', worker = NULL, heartbeat = NULL,
	error = '', error_class = '', ended_at = clock.clock_timestamp(),
	result = coalesce(@result::bytea, ''), suspect = NULL, done = greatest(t.done, t.total)
FROM chosen
WHERE t.id = chosen.id
	AND t.state::text <> 'completed'

-- name: fail
UPDATE tasks AS t
SET state = 'failed', worker = NULL, heartbeat = NULL,
	error = @error, error_class = @error_class, ended_at = clock.clock_timestamp()
FROM chosen
WHERE t.id = chosen.id
	AND t.state::text IN ('waiting', 'running')
RETURNING t.kind

-- name: cancel
UPDATE tasks AS t
SET state = 'cancelled', worker = NULL, heartbeat = NULL,
	error = '', error_class = '', ended_at = clock.clock_timestamp()
FROM chosen
WHERE t.id = chosen.id
	AND t.state::text IN ('waiting', 'running')

-- name: resubmit
UPDATE tasks AS t
SET state = 'waiting', error = '', error_class = '', ended_at = NULL, result = NULL, not_before = '-infinity',
	deadline = coalesce(@deadline::timestamptz, 'infinity'), created_at = @created_at, done = @done,
	target_disk = NULL, target_place = NULL, target_dir = NULL, source_disk = '', source_dir = '', returned_by = '{}'
FROM chosen
WHERE t.id = chosen.id
	AND t.state::text IN ('completed', 'failed', 'cancelled')

-- name: replace
-- The selection also returns the new input, the new times, and the server that requests the task.
UPDATE tasks AS t
SET state = 'waiting', worker = NULL, heartbeat = NULL, error = '', error_class = '', ended_at = NULL, result = NULL,
	not_before = '-infinity', input = chosen.input, deadline = chosen.deadline, due = chosen.due,
	requested_by = chosen.requested_by
FROM chosen
WHERE t.id = chosen.id
