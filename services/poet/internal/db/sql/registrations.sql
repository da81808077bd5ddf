-- name: register
-- $4 has those of the keys that are newcomers. Only their first registration counts.
WITH open AS (
	SELECT round FROM rounds WHERE round = $1 AND closed_at IS NULL FOR SHARE
), new AS (
	INSERT INTO registrations (round, node_id, challenge)
	SELECT open.round, r.node_id, r.challenge
	FROM open, unnest($2::bytea[], $3::bytea[]) AS r (node_id, challenge)
	ORDER BY r.node_id
	ON CONFLICT DO NOTHING
	RETURNING node_id, challenge
), counted AS (
	INSERT INTO newcomers AS n (round, registered)
	SELECT $1, count(*) FROM new WHERE node_id = ANY ($4::bytea[])
	HAVING count(*) > 0
	ON CONFLICT (round) DO UPDATE SET registered = n.registered + excluded.registered
)
SELECT (SELECT count(*) FROM open), (SELECT count(*) FROM new)

-- name: challenges_of
SELECT node_id, challenge FROM registrations WHERE round = $1 AND node_id = ANY($2)

-- name: count_members
SELECT count(*) FROM registrations WHERE round = $1

-- name: count_newcomers
SELECT coalesce(max(registered), 0) FROM newcomers WHERE round = $1
