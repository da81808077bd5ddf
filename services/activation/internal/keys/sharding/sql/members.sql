-- name: heartbeat
-- The first column is 0 for a member that works, 1 for one that has just joined or returned, and 2 for one that cannot work.
-- The lowest rank wins.
WITH pruned AS (DELETE FROM members WHERE instance <> $1 AND expires_at < clock.clock_timestamp() - interval '1 day')
INSERT INTO members AS m (instance, identities, expires_at, waits_until)
VALUES ($1, $2, clock.clock_timestamp() + make_interval(secs => $3),
	CASE WHEN $5 THEN clock.now() + make_interval(secs => $4) ELSE 'infinity' END)
ON CONFLICT (instance) DO UPDATE SET identities = excluded.identities, expires_at = excluded.expires_at,
	waits_until = CASE WHEN $5 AND m.waits_until < 'infinity' AND m.expires_at > clock.now() THEN m.waits_until
		ELSE excluded.waits_until END
RETURNING (waits_until > clock.now())::int + (waits_until = 'infinity')::int,
	ARRAY(SELECT node_id FROM signing_records WHERE state = 'retired')

-- name: others
SELECT instance, identities, (waits_until > clock.now())::int + (waits_until = 'infinity')::int FROM members
WHERE expires_at > clock.clock_timestamp()
AND instance <> $1

-- name: leave
DELETE FROM members WHERE instance = $1
