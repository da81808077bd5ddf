-- Continued by tasks.sql.
WITH chosen AS (
	SELECT * FROM activation.tasks WHERE state IN (1, 2)
	UNION ALL
	(SELECT * FROM activation.tasks WHERE state IN (3, 4) ORDER BY ended_at DESC LIMIT 10)
)
