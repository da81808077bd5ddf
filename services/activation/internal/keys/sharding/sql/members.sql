-- name: heartbeat
-- A member waits after it has joined, expired or been unable to work. While it is unable, it waits until infinity.
WITH pruned AS (
	DELETE FROM members WHERE instance <> @instance AND expires_at < clock.clock_timestamp() - interval '1 day'
)
INSERT INTO members AS m (instance, identities, stalled, expires_at, waits_until)
VALUES (@instance, @identities, @stalled, clock.clock_timestamp() + make_interval(secs => @ttl_seconds),
	CASE WHEN @able THEN clock.now() + make_interval(secs => @wait_seconds) ELSE 'infinity' END)
ON CONFLICT (instance) DO UPDATE
SET identities = excluded.identities,
	stalled = excluded.stalled,
	expires_at = excluded.expires_at,
	waits_until = CASE WHEN @able AND m.waits_until < 'infinity' AND m.expires_at > clock.now() THEN m.waits_until
		ELSE excluded.waits_until END
RETURNING waits_until > clock.now() AS waiting, waits_until = 'infinity' AS unable,
	ARRAY(SELECT node_id FROM signing_records WHERE state = 'retired') AS retired

-- name: others
SELECT instance, identities, stalled, waits_until > clock.now() AS waiting, waits_until = 'infinity' AS unable
FROM members
WHERE expires_at > clock.clock_timestamp() AND instance <> $1

-- name: leave
DELETE FROM members WHERE instance = $1
