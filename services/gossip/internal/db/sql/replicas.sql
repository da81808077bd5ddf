-- name: announce_replica
-- A row outlasts any outage that could make the others mistake its replica for a peer.
WITH expired AS (
	DELETE FROM replicas WHERE peer <> $1 AND seen_at < clock.now() - interval '1 day'
), announced AS (
	INSERT INTO replicas (peer, seen_at)
	SELECT $1, clock.now()
	-- The row is no sign of life. Its time only keeps it from being deleted.
	WHERE NOT EXISTS (SELECT FROM replicas WHERE peer = $1 AND seen_at > clock.now() - interval '1 hour')
	ON CONFLICT (peer) DO UPDATE SET seen_at = excluded.seen_at
)
SELECT peer FROM replicas WHERE peer <> $1 ORDER BY peer

-- name: is_replica
SELECT EXISTS (SELECT FROM replicas WHERE peer = $1)
