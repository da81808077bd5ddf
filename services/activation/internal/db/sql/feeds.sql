-- name: heads
SELECT coalesce((SELECT max(seq) FROM atxs), 0), coalesce((SELECT max(seq) FROM malicious), 0)

-- name: lock_feeds
-- Locks the row without writing a new version of it.
INSERT INTO locks VALUES ('feeds') ON CONFLICT (name) DO UPDATE SET name = excluded.name WHERE false

-- name: touched
-- Only an ATX of version 1 is known to concern no identity but its signer.
SELECT FROM atxs
WHERE seq > $1 AND (version <> 1 OR id = ANY ($2::bytea[]) OR node_id = ANY ($3::bytea[]))
ORDER BY seq LIMIT 1
