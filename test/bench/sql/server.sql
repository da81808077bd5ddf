-- name: schema_bytes
SELECT coalesce(sum(pg_total_relation_size(oid)), 0)::float8 FROM pg_class
WHERE relkind = 'r' AND relnamespace = $1::text::regnamespace;

-- name: wal_bytes
SELECT (pg_current_wal_insert_lsn() - '0/0')::float8;

-- name: checkpoint
CHECKPOINT;

-- name: create_restored
CREATE DATABASE restored;

-- name: drop_restored
DROP DATABASE IF EXISTS restored WITH (FORCE);
