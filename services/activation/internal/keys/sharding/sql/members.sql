-- name: store_keys
-- A new member has expired until its first heartbeat.
INSERT INTO members (instance, identities, expires_at)
VALUES ($1, $2, clock.now())
ON CONFLICT (instance) DO UPDATE SET identities = excluded.identities

-- name: heartbeat
-- It returns no row unless the member's keys are stored. A member waits after it has joined, expired or been unable to
-- work. While it is unable, it waits until infinity.
WITH pruned AS (
	DELETE FROM members WHERE instance <> @instance AND expires_at < clock.clock_timestamp() - interval '1 day'
)
UPDATE members
SET stalled = @stalled,
	expires_at = clock.clock_timestamp() + make_interval(secs => @ttl_seconds),
	waits_until = CASE
		WHEN NOT @able THEN 'infinity'
		WHEN waits_until < 'infinity' AND expires_at > clock.now() THEN waits_until
		ELSE clock.now() + make_interval(secs => @wait_seconds) END
WHERE instance = @instance
	AND keys_hash = @keys_hash
RETURNING instance, keys_hash, stalled, waits_until > clock.now() AS waiting, waits_until = 'infinity' AS unable,
	signing_revision()

-- name: others
SELECT instance, keys_hash, stalled, waits_until > clock.now() AS waiting, waits_until = 'infinity' AS unable
FROM members
WHERE expires_at > clock.clock_timestamp() AND instance <> $1
ORDER BY instance

-- name: keys_of_member
SELECT identities, keys_hash FROM members WHERE instance = $1

-- name: retired
SELECT node_id FROM signing_records WHERE state = 'retired'

-- name: leave
DELETE FROM members WHERE instance = $1
