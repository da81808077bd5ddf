-- name: cancel
UPDATE tasks SET state = 'cancelled', worker = NULL, heartbeat = NULL, error = '', ended_at = clock.clock_timestamp()
WHERE node_id = ANY ($1::bytea[]) AND kind = ANY ($2::text[]::task_kind[]) AND state IN ('waiting', 'running')

-- name: counts
SELECT kind, state, count(*), coalesce(extract(epoch FROM clock.clock_timestamp() - min(created_at)), 0)::float8,
	sum(done)::float8, sum(total)::float8
FROM tasks WHERE state IN ('waiting', 'running') GROUP BY kind, state

-- name: done
UPDATE tasks SET state = 'completed', result = coalesce($2::bytea, ''), worker = NULL, heartbeat = NULL, error = '', suspect = NULL,
	ended_at = clock.clock_timestamp(), done = greatest(done, total)
WHERE id = $1

-- name: ended
SELECT id, state, coalesce(result, ''), error FROM tasks WHERE id = ANY ($1::bigint[]) AND state IN ('completed', 'failed', 'cancelled')

-- name: failed
UPDATE tasks SET state = 'failed', worker = NULL, heartbeat = NULL, error = $2, ended_at = clock.clock_timestamp()
WHERE id = $1

-- name: failed_check
-- The check of an operator that has failed, unless the data was repaired since.
SELECT (
	SELECT input FROM tasks AS t WHERE kind = 'PostCheck' AND node_id = $1 AND key = '' AND state = 'failed'
		AND NOT EXISTS (SELECT FROM tasks WHERE kind = 'PostRepair' AND node_id = $1 AND state = 'completed' AND ended_at > t.ended_at))

-- name: heartbeat
-- Most proofs of a gap wait for their disk. One row of held_proofs renews all of them that have not advanced.
WITH beats AS (
	SELECT * FROM unnest($1::bigint[], $2::integer[], $3::bigint[], $4::bigint[]) AS b (id, attempt, done, total)
), kept AS (
	SELECT b.*, t.kind = 'PostProve' AND t.done = b.done AND t.total = b.total AS held
	FROM beats AS b JOIN tasks AS t ON t.id = b.id AND t.attempts = b.attempt
	WHERE t.worker = $5 AND t.state = 'running' AND t.deadline > clock.clock_timestamp()
), renewed AS (
	UPDATE tasks AS t SET heartbeat = clock.clock_timestamp(), done = b.done, total = b.total,
		advanced_at = CASE WHEN b.done = t.done THEN t.advanced_at ELSE clock.now() END,
		measured_at = CASE WHEN t.measured_done = 0 OR b.done < t.done THEN clock.now() ELSE t.measured_at END,
		measured_done = CASE WHEN t.measured_done = 0 OR b.done < t.done THEN b.done ELSE t.measured_done END
	FROM kept AS b
	WHERE t.id = b.id AND NOT b.held AND t.worker = $5 AND t.attempts = b.attempt AND t.state = 'running'
), held AS (
	INSERT INTO held_proofs (worker, tasks, heartbeat)
	SELECT $5, array_agg(DISTINCT id), clock.clock_timestamp() FROM kept WHERE held HAVING count(*) > 0
	ON CONFLICT (worker) DO UPDATE SET tasks = excluded.tasks, heartbeat = excluded.heartbeat
)
SELECT id FROM beats WHERE (id, attempt) NOT IN (SELECT id, attempt FROM kept)

-- name: lock
SELECT t.kind, t.node_id, t.input, t.state, t.attempts, coalesce(t.worker, ''),
	CASE WHEN t.deadline <> 'infinity'
	THEN (extract(epoch FROM t.deadline - clock.clock_timestamp()) * 1000)::bigint END,
	coalesce(t.target_disk, s.disk, ''), coalesce(t.target_place, s.place, ''), coalesce(t.target_dir, s.dir, ''), s.commitment,
	coalesce(c.units, s.units, 0), t.target_disk IS NOT NULL
FROM tasks AS t LEFT JOIN post_data AS s USING (node_id)
LEFT JOIN copies AS c ON (c.node_id, c.disk, c.place, c.dir) = (t.node_id, t.target_disk, t.target_place, t.target_dir)
WHERE t.id = $1 FOR UPDATE OF t

-- name: open_proofs
-- Proofs that post-services make concurrently to workers with the same data: the first one
-- is stored.
SELECT t.id, 0, t.kind, t.node_id, CASE WHEN t.deadline = 'infinity' THEN 0
	ELSE greatest(1, extract(epoch FROM t.deadline - clock.clock_timestamp()) * 1000)::bigint END,
	t.input, false, '', 0, '', '', '', ''
FROM tasks AS t JOIN post_data AS s ON s.node_id = t.node_id AND s.complete
WHERE t.kind = 'PostProve' AND t.state IN ('waiting', 'running') AND t.target_disk IS NULL AND t.node_id = ANY ($1::bytea[])
	AND t.deadline > clock.clock_timestamp()

-- name: proved
UPDATE post_services SET proved = true WHERE node_id = $1 AND holder = $2 AND connection = $3

-- name: proving
SELECT DISTINCT node_id FROM tasks WHERE kind = 'PostProve' AND state IN ('waiting', 'running') AND target_disk IS NULL

-- name: reap
WITH late AS (
	UPDATE tasks SET state = 'failed', worker = NULL, heartbeat = NULL, error = 'not done in time',
		ended_at = clock.clock_timestamp()
	WHERE state IN ('waiting', 'running') AND deadline <= clock.clock_timestamp()
	RETURNING kind
), useless AS (
	-- An identity's first ATX may arrive after its data was begun.
	UPDATE tasks AS t SET state = 'failed', worker = NULL, heartbeat = NULL, ended_at = clock.clock_timestamp(),
		error = 'the commitment of the data contradicts the identity''s first ATX'
	FROM post_data AS s
	WHERE t.kind = 'PostInit' AND t.state IN ('waiting', 'running') AND s.node_id = t.node_id AND s.commitment <> (
		SELECT commitment FROM atxs_of(t.node_id) WHERE commitment IS NOT NULL ORDER BY publish_epoch DESC, seq DESC LIMIT 1)
), released AS (
	DELETE FROM held_proofs WHERE heartbeat < clock.clock_timestamp() - $2::bigint * interval '1 millisecond'
), old AS (
	DELETE FROM tasks WHERE state IN ('completed', 'failed', 'cancelled') AND kind <> 'PostInit'
		AND ended_at < clock.clock_timestamp() - $2::bigint * interval '1 millisecond'
		AND deadline < clock.clock_timestamp()
)
SELECT DISTINCT kind, true FROM tasks
WHERE state = 'running' AND deadline > clock.clock_timestamp()
	AND heartbeat < clock.clock_timestamp() - $1::bigint * interval '1 millisecond'
	AND (worker, id) NOT IN (SELECT * FROM held_within($1))
UNION ALL SELECT kind, false FROM late

-- name: renew
UPDATE post_services SET seen = clock.clock_timestamp() WHERE holder = $1 AND node_id = ANY ($2::bytea[])

-- name: reopen
UPDATE tasks SET state = 'waiting', worker = NULL, heartbeat = NULL, done = 0, error = $2, suspect = $3,
	suspected_at = clock.clock_timestamp()
WHERE id = $1

-- name: requeue_all
UPDATE tasks SET state = 'waiting', error = 'worker ' || worker || ' was lost', worker = NULL, heartbeat = NULL, not_before = '-infinity'
WHERE state = 'running'

-- name: retry
UPDATE tasks SET state = 'waiting', worker = NULL, heartbeat = NULL, error = $2,
	not_before = clock.clock_timestamp() + $3::bigint * interval '1 millisecond'
WHERE id = $1

-- name: submit
-- Retries a failed task. Others are not changed, except for a later deadline. New options
-- for data repeat the task, unless it is running.
INSERT INTO tasks AS t (kind, node_id, key, input, deadline, units, dir, phase, due)
VALUES ($1, $2, $3, $4, coalesce(clock.clock_timestamp() + $5::bigint * interval '1 millisecond', 'infinity'), $7, $8,
	coalesce($9::bigint, 0), clock.clock_timestamp() + nullif($10::bigint, 0) * interval '1 millisecond')
ON CONFLICT (kind, node_id, key) DO UPDATE SET
	input = CASE WHEN t.state = 'running' THEN t.input ELSE excluded.input END,
	units = CASE WHEN t.state = 'running' THEN t.units ELSE excluded.units END,
	dir = CASE WHEN t.state = 'running' THEN t.dir ELSE excluded.dir END,
	phase = coalesce($9::bigint, t.phase), due = excluded.due,
	deadline = CASE WHEN t.state IN ('failed', 'cancelled') THEN excluded.deadline ELSE greatest(t.deadline, excluded.deadline) END,
	state = CASE WHEN t.state IN ('failed', 'cancelled') OR (t.state = 'completed' AND t.input <> excluded.input) OR (t.state = 'completed' AND $6) THEN 'waiting' ELSE t.state END,
	not_before = CASE WHEN t.state IN ('completed', 'failed', 'cancelled') THEN '-infinity' ELSE t.not_before END,
	result = CASE WHEN t.state = 'completed' AND (t.input <> excluded.input OR $6) THEN NULL ELSE t.result END,
	ended_at = CASE WHEN t.state IN ('failed', 'cancelled') OR (t.state = 'completed' AND (t.input <> excluded.input OR $6)) THEN NULL ELSE t.ended_at END,
	done = CASE WHEN t.state = 'completed' AND $6 THEN 0 ELSE t.done END,
	created_at = CASE WHEN t.kind <> 'PostProve' AND (t.state IN ('failed', 'cancelled') OR t.state = 'completed' AND $6) THEN excluded.created_at ELSE t.created_at END,
	error = CASE WHEN t.state IN ('failed', 'cancelled') THEN '' ELSE t.error END,
	target_disk = CASE WHEN t.state IN ('waiting', 'running') THEN t.target_disk END, target_place = CASE WHEN t.state IN ('waiting', 'running') THEN t.target_place END,
	target_dir = CASE WHEN t.state IN ('waiting', 'running') THEN t.target_dir END, source_disk = CASE WHEN t.state IN ('waiting', 'running') THEN t.source_disk ELSE '' END,
	source_dir = CASE WHEN t.state IN ('waiting', 'running') THEN t.source_dir ELSE '' END, deletable = CASE WHEN t.state = 'running' THEN t.deletable ELSE 0 END
RETURNING id, state, input = $4, coalesce(result, ''), error

-- name: take
-- A lost worker's task stays assigned until another worker takes it: a proof that took days
-- must not be dropped because the queue was unavailable for a while. Initializations have take_init.
-- The places of the worker's disks $3 begin with $6.
WITH next AS (
	SELECT t.id, t.state = 'running' AS lost, c.*
	FROM tasks AS t
	LEFT JOIN post_data AS s ON s.node_id = t.node_id AND t.kind <> 'K2Pow', LATERAL (
		SELECT coalesce(t.target_disk, s.disk, '') AS disk, coalesce(t.target_place, s.place, '') AS place,
			coalesce(t.target_dir, s.dir, '') AS dir
	) AS c
	WHERE (t.state = 'waiting' OR t.state = 'running' AND t.heartbeat < clock.clock_timestamp() - $5::bigint * interval '1 millisecond')
		AND (t.state = 'waiting' OR (t.worker, t.id) NOT IN (SELECT * FROM held_within($5)))
		AND t.kind = ANY ($2::text[]::task_kind[])
		AND t.not_before <= clock.clock_timestamp() AND t.deadline > clock.clock_timestamp()
		-- After an invalid result, other workers and disks have a minute to take the task.
		AND (t.suspect IS NULL OR t.suspect NOT IN ($1, c.disk)
			OR t.suspected_at < clock.clock_timestamp() - interval '1 min')
		AND (t.kind = 'K2Pow' OR c.disk = ANY ($3::text[]) AND (c.place = '' OR starts_with(c.place, $6)))
		AND CASE t.kind
			-- A post-service that proved before is preferred for half of the time.
			WHEN 'PostProve' THEN s.complete AND NOT EXISTS (
				SELECT FROM post_services AS p
				WHERE p.node_id = t.node_id AND p.proved
					AND p.seen > clock.clock_timestamp() - $5::bigint * interval '1 millisecond'
					AND CASE WHEN t.deadline = 'infinity' THEN true
						ELSE clock.clock_timestamp() < t.created_at + (t.deadline - t.created_at) / 2 END)
			ELSE t.kind <> 'PostInit'
		END
	ORDER BY t.deadline, t.id
	LIMIT $4
	FOR UPDATE OF t SKIP LOCKED
), taken AS (
	UPDATE tasks AS t SET state = 'running', worker = $1, attempts = t.attempts + 1, heartbeat = clock.clock_timestamp(),
		error = '', taken_at = clock.clock_timestamp(), advanced_at = clock.clock_timestamp(), measured_done = 0
	FROM next WHERE t.id = next.id
	RETURNING t.id, t.attempts, t.kind, t.node_id, t.deadline, t.input, next.lost, next.disk, t.due, next.place, next.dir,
		t.source_disk, t.source_dir
)
SELECT id, attempts, kind, node_id, CASE WHEN deadline = 'infinity' THEN 0
	ELSE greatest(1, extract(epoch FROM deadline - clock.clock_timestamp()) * 1000)::bigint END, input, lost, disk,
	greatest(0, extract(epoch FROM due - clock.clock_timestamp()) * 1000)::bigint, place, dir, source_disk, source_dir
FROM taken ORDER BY deadline, id

-- name: take_remote
-- Proofs of identities whose post-services are connected to this process, and whose data is
-- on no disk of the node.
WITH next AS (
	SELECT t.id, t.state = 'running' AS lost
	FROM tasks AS t
	WHERE (t.state = 'waiting' OR t.state = 'running' AND t.heartbeat < clock.clock_timestamp() - $3::bigint * interval '1 millisecond')
		AND (t.state = 'waiting' OR (t.worker, t.id) NOT IN (SELECT * FROM held_within($3)))
		AND t.kind = 'PostProve' AND t.node_id = ANY ($2::bytea[])
		AND NOT EXISTS (SELECT FROM post_data AS s WHERE s.node_id = t.node_id AND s.complete)
		AND t.not_before <= clock.clock_timestamp() AND t.deadline > clock.clock_timestamp()
	ORDER BY t.deadline, t.id
	FOR UPDATE OF t SKIP LOCKED
)
UPDATE tasks AS t SET state = 'running', worker = $1, attempts = t.attempts + 1, heartbeat = clock.clock_timestamp(), error = ''
FROM next WHERE t.id = next.id
RETURNING t.id, t.attempts, t.kind, t.node_id, CASE WHEN t.deadline = 'infinity' THEN 0
	ELSE greatest(1, extract(epoch FROM t.deadline - clock.clock_timestamp()) * 1000)::bigint END,
	t.input, next.lost, '', 0, '', '', '', ''
