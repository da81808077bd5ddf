-- name: store_worker
-- A restarted worker has a new name $1, and replaces the lost worker of its place $3. Other lost workers stay for a day.
-- A place keeps $4 rows, so a worker that invents processes displaces only its own.
WITH excess AS (
	SELECT name FROM workers WHERE report->>'place' = $3 AND name <> $1 ORDER BY seen DESC OFFSET $4::integer - 1
), forgotten AS (
	DELETE FROM workers
	WHERE name <> $1
		AND (name IN (SELECT name FROM excess)
			OR report->>'place' = $3 AND seen < clock.clock_timestamp() - interval '12 s'
			OR seen < clock.clock_timestamp() - interval '1 day')
)
INSERT INTO workers (name, report)
VALUES ($1, $2)
ON CONFLICT (name) DO UPDATE SET report = excluded.report, seen = excluded.seen

-- name: reply_to_report
-- The occupied paths are of the worker's places that have a disk, or something that is no disk yet.
--
-- The data of a guarded disk replaces a copy that is about to be deleted, or whose drained disk may be removed. Its
-- failure must be noticed at once, also while it is idle.
SELECT
	EXISTS (SELECT FROM disk_requests WHERE worker = $1 AND result IS NULL AND expires_at > clock.clock_timestamp()),
	ARRAY(
		SELECT coalesce(status->>'path', '')
		FROM disks
		WHERE starts_with(place, $1 || ':')
			AND (present OR name = '')
		LIMIT $2),
	ARRAY(
		SELECT DISTINCT disk
		FROM copies
		WHERE starts_with(place, $1 || ':')
			AND id IN (
				SELECT used_copy FROM verifications
				UNION ALL
				SELECT spare_for FROM copies WHERE spare_for IS NOT NULL AND disk IN (SELECT disk FROM drains))
		LIMIT $2)

-- name: worker_stopped
-- Its disks keep the time at which it last ran, and its last report $2.
WITH its_disks AS (
	UPDATE disks SET seen = clock.clock_timestamp(), stopped = $2 WHERE worker = $1
)
DELETE FROM workers WHERE name = $1

-- name: forget_workers_of_place
DELETE FROM workers WHERE report->>'place' = $1
