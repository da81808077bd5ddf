-- name: has_database
SELECT EXISTS (SELECT FROM pg_database WHERE datname = $1)

-- name: wal_compression
SELECT CASE WHEN 'zstd' = ANY (enumvals) THEN 'zstd' ELSE 'on' END, source <> 'default'
FROM pg_settings WHERE name = 'wal_compression'

-- name: reload
SELECT pg_reload_conf()
