-- name: archived_tables
SELECT relname FROM pg_class WHERE relnamespace = $1::regnamespace AND relkind = 'r' ORDER BY 1

-- name: column_enums
-- Returns the enums of schema $2 that are the type of a column in schema $1.
SELECT DISTINCT t.typname::text
FROM pg_attribute AS a
JOIN pg_class AS c ON c.oid = a.attrelid
JOIN pg_type AS t ON t.oid = a.atttypid
WHERE c.relnamespace = $1::text::regnamespace
	AND t.typnamespace = $2::text::regnamespace
	AND t.typtype = 'e'

-- name: trigger_functions
SELECT DISTINCT p.proname
FROM pg_trigger t JOIN pg_class c ON c.oid = t.tgrelid JOIN pg_proc p ON p.oid = t.tgfoid
WHERE c.relnamespace = $1::regnamespace AND p.pronamespace = $2::regnamespace

-- name: insert_version
INSERT INTO schema_version (part, version, name, sum, oldest)
VALUES (@part, @version, @name, @sum, @version)
