-- name: heads
SELECT coalesce((SELECT max(seq) FROM atxs), 0), coalesce((SELECT max(seq) FROM malicious), 0)

-- name: lock_feeds
SELECT pg_advisory_xact_lock(hashtextextended('smeshery activation feeds', 0))
