-- name: store_worker
INSERT INTO workers (name, report)
VALUES ($1, $2)
ON CONFLICT (name) DO UPDATE SET report = excluded.report, seen = excluded.seen

-- name: worker_stopped
-- Its disks keep the time at which it last ran, and its last report $2.
WITH its_disks AS (
	UPDATE disks SET seen = clock.clock_timestamp(), stopped = $2 WHERE worker = $1
)
DELETE FROM workers WHERE name = $1

-- name: forget_other_workers
-- A restarted worker has a new name $1, and replaces the lost worker of its place $2. Other lost workers stay for a day.
-- A place keeps $3 rows, so a worker that invents processes displaces only its own.
WITH excess AS (
	SELECT name FROM workers WHERE report->>'place' = $2 ORDER BY seen DESC OFFSET $3
)
DELETE FROM workers
WHERE name <> $1
	AND (name IN (SELECT name FROM excess)
		OR report->>'place' = $2 AND seen < clock.clock_timestamp() - interval '12 s'
		OR seen < clock.clock_timestamp() - interval '1 day')

-- name: forget_workers_of_place
DELETE FROM workers WHERE report->>'place' = $1
