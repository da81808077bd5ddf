-- name: archived_tables
SELECT relname FROM pg_class WHERE relnamespace = $1::regnamespace AND relkind = 'r' ORDER BY 1

-- name: trigger_functions
SELECT DISTINCT p.proname
FROM pg_trigger t JOIN pg_class c ON c.oid = t.tgrelid JOIN pg_proc p ON p.oid = t.tgfoid
WHERE c.relnamespace = $1::regnamespace AND p.pronamespace = $2::regnamespace

-- name: insert_version
INSERT INTO schema_version (part, version, name, sum, oldest) VALUES ($1, $2, $3, $4, $5)
