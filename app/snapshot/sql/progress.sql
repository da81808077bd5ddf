-- The progress of an import. It is in the database, so that it commits with the rows.

-- name: lock
SELECT pg_try_advisory_lock(hashtext('smeshery snapshot'))

-- name: has_history
SELECT EXISTS (SELECT FROM activation.atxs) OR EXISTS (SELECT FROM consensus.ballots)
	OR EXISTS (SELECT FROM state.blocks) OR EXISTS (SELECT FROM state.transactions)
	OR EXISTS (SELECT FROM state.genesis WHERE restored > 0)

-- name: mark
CREATE SCHEMA snapshot_import;
CREATE TABLE snapshot_import.source (fingerprint bytea NOT NULL);
CREATE TABLE snapshot_import.progress (kind text PRIMARY KEY, done bigint NOT NULL);
CREATE TABLE snapshot_import.indexes (place bigint PRIMARY KEY, build text NOT NULL, built boolean NOT NULL DEFAULT false)

-- name: unmark
DROP SCHEMA snapshot_import CASCADE

-- name: drop_archives
DROP SCHEMA cleared_activation, cleared_consensus, cleared_state CASCADE

-- name: loading
SELECT EXISTS (SELECT FROM snapshot_import.source)

-- name: same_source
SELECT EXISTS (SELECT FROM snapshot_import.source WHERE fingerprint = $1)

-- name: forget
TRUNCATE snapshot_import.source, snapshot_import.progress, snapshot_import.indexes

-- name: begin
WITH source AS (INSERT INTO snapshot_import.source VALUES ($1))
INSERT INTO snapshot_import.indexes (build, place) SELECT * FROM unnest($2::text[]) WITH ORDINALITY

-- name: done
SELECT coalesce(max(done), 0)
FROM snapshot_import.progress
WHERE kind = $1

-- name: set_done
INSERT INTO snapshot_import.progress VALUES ($1, $2) ON CONFLICT (kind) DO UPDATE SET done = excluded.done

-- name: indexes
SELECT place, build, built
FROM snapshot_import.indexes
ORDER BY place

-- name: set_built
UPDATE snapshot_import.indexes SET built = true WHERE place = $1

-- name: tables
SELECT c.oid::regclass::text
FROM pg_class c
JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE n.nspname IN ('activation', 'consensus', 'state') AND c.relkind = 'r' AND pg_relation_size(c.oid) > 65536

-- name: database_size
SELECT pg_database_size(current_database())
