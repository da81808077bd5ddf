-- Queries of an empty state.sql, which go-spacemesh has created.

-- name: definitions
SELECT type, name, sql
FROM sqlite_master
WHERE sql IS NOT NULL
  AND name NOT GLOB 'sqlite_*'
ORDER BY rowid

-- name: has_later_accounts
-- At its first start, go-spacemesh stores the accounts of the genesis in layer 0 (spec 07 §10.2).
SELECT EXISTS (SELECT 1 FROM accounts WHERE layer_updated > 0)

-- name: has_applied_blocks
-- At its first start, go-spacemesh stores the effective genesis as an empty layer, whose block is zero.
SELECT EXISTS (SELECT 1 FROM layers WHERE applied_block != zeroblob(length(applied_block)))

-- name: lock_file
-- Leaving the write-ahead log fails while another program has the file open. It moves the log's rows into the file,
-- and removes the log, which SQLite would otherwise apply to the filled file.
PRAGMA journal_mode = DELETE;
BEGIN EXCLUSIVE
