-- name: confirmations_hold
SELECT EXISTS (SELECT FROM confirmations_database WHERE incarnation = $1)

-- name: enter_incarnation
-- It returns no row if another process was faster.
INSERT INTO confirmations_database AS d (incarnation)
VALUES ($1)
ON CONFLICT (one) DO UPDATE SET incarnation = excluded.incarnation, clean_stop = ''
WHERE d.incarnation <> excluded.incarnation
RETURNING true

-- name: store_clean_stop
UPDATE confirmations_database SET clean_stop = $2 WHERE incarnation = $1

-- name: resume_after_clean_stop
UPDATE confirmations_database
SET incarnation = CASE WHEN clean_stop = $2 AND clean_stop <> '' THEN $1 ELSE incarnation END, clean_stop = ''
WHERE clean_stop <> ''

-- name: identities_with_confirmations
SELECT node_id FROM identity_options WHERE shrink OR deletable <> 0
UNION
SELECT node_id FROM copies WHERE deletable > 0
UNION
SELECT node_id FROM post_data WHERE may_compute OR reinitialize AND finished
UNION
SELECT node_id FROM tasks WHERE state IN ('waiting', 'running') AND (kind = 'PostDelete' OR deletable > 0)

-- name: withdraw_confirmations
-- Labels that are being computed are completed, because that loses nothing. It returns the tasks to cancel.
WITH shrinks AS (
	UPDATE identity_options SET shrink = false, deletable = 0 WHERE shrink OR deletable <> 0
), deletions AS (
	UPDATE copies SET deletable = 0 WHERE deletable > 0
), computations AS (
	UPDATE post_data AS data
	SET may_compute = false, reinitialize = reinitialize AND NOT finished
	WHERE (may_compute OR reinitialize AND finished)
		AND NOT EXISTS (
			SELECT FROM tasks
			WHERE kind = 'PostInit'
				AND node_id = data.node_id
				AND state IN ('waiting', 'running')
				AND source_disk = ''
				AND done > 0)
	RETURNING node_id
), uses_of_disks AS (
	DELETE FROM disk_requests
)
SELECT id
FROM tasks
WHERE state IN ('waiting', 'running')
	AND (kind = 'PostDelete' OR deletable > 0 OR kind = 'PostInit' AND node_id IN (SELECT node_id FROM computations))
