-- name: witnessed_epochs
SELECT epoch FROM witnessed_epochs ORDER BY epoch

-- name: insert_witnessed_epochs
INSERT INTO witnessed_epochs (epoch) SELECT generate_series($1::bigint, $2::bigint) ON CONFLICT DO NOTHING

-- name: upsert_lagging_peer
WITH expired AS (DELETE FROM lagging_peers WHERE counts_at <= clock.now() AND peer <> $1)
INSERT INTO lagging_peers (peer, counts_at) VALUES ($1, clock.now() + $2::interval)
ON CONFLICT (peer) DO UPDATE SET counts_at = excluded.counts_at

-- name: is_lagging_peer
SELECT EXISTS (SELECT FROM lagging_peers WHERE peer = $1 AND counts_at > clock.now())

-- name: delete_witnessed_epochs
-- It names the schema, because the owner of the database runs it.
DELETE FROM gossip.witnessed_epochs
