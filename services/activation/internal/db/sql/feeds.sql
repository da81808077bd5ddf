-- name: heads
SELECT coalesce((SELECT max(seq) FROM atxs), 0), coalesce((SELECT max(seq) FROM malicious), 0)

-- name: lock_feeds
-- Locks the row without writing a new version of it.
INSERT INTO locks VALUES ('feeds') ON CONFLICT (name) DO UPDATE SET name = excluded.name WHERE false
