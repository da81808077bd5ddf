-- A restarted worker has a new name, and replaces the lost one of its place.
WITH gone AS (
	DELETE FROM workers
	WHERE CASE WHEN name = $1 THEN $3::boolean
		WHEN report->>'place' = $2::jsonb->>'place' THEN seen < clock_timestamp() - interval '12 s'
		ELSE seen < clock_timestamp() - interval '1 day' END
)
INSERT INTO workers (name, report) SELECT $1, $2 WHERE NOT $3
ON CONFLICT (name) DO UPDATE SET report = excluded.report, seen = excluded.seen
