-- name: store_keys
INSERT INTO members (instance, identities, holder, lapses)
VALUES ($1, $2, $3, NULL)
ON CONFLICT (instance) DO UPDATE SET identities = excluded.identities

-- name: announce
-- It returns no row unless the member's keys are stored, and writes only a change. A member waits after it has joined,
-- expired or been unable to work. While it is unable, it waits until infinity.
WITH pruned AS (
	DELETE FROM members
	WHERE instance <> @instance
		AND holder NOT IN (SELECT holder FROM lease_holders WHERE expires_at >= clock.now() - interval '1 day')
), own AS (
	SELECT instance, keys_hash, @holder::text AS holder, @stalled::boolean AS stalled,
		(SELECT lapses FROM lease_holders WHERE holder = @holder) AS lapses,
		CASE
			WHEN NOT @able THEN 'infinity'
			WHEN waits_until < 'infinity' AND instance IN (SELECT instance FROM live_members()) THEN waits_until
			ELSE clock.now() + make_interval(secs => @wait_seconds)
		END AS waits_until
	FROM members
	WHERE instance = @instance
		AND keys_hash = @keys_hash
), changed AS (
	UPDATE members AS m
	SET holder = own.holder, lapses = own.lapses, stalled = own.stalled, waits_until = own.waits_until
	FROM own
	WHERE m.instance = own.instance
		AND (m.holder, m.lapses, m.stalled, m.waits_until)
			IS DISTINCT FROM (own.holder, own.lapses, own.stalled, own.waits_until)
)
SELECT instance, keys_hash, stalled, waits_until > clock.now() AS waiting, waits_until = 'infinity' AS unable,
	signing_revision()
FROM own

-- name: others
SELECT instance, keys_hash, stalled, waits_until > clock.now() AS waiting, waits_until = 'infinity' AS unable
FROM live_members()
WHERE instance <> $1
ORDER BY instance

-- name: keys_of_member
SELECT identities, keys_hash FROM members WHERE instance = $1

-- name: retired
SELECT node_id FROM signing_records WHERE state = 'retired'

-- name: leave
DELETE FROM members WHERE instance = $1
