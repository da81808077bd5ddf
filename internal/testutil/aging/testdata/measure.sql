SET random_page_cost = 1.1;
SET jit = off;
-- The rows of parallel workers would not be counted.
SET max_parallel_workers_per_gather = 0;

-- The tables that history.sql has filled, and their indexes.
CREATE TABLE aged_tables AS
SELECT oid, relname::text AS name
FROM pg_class
WHERE relkind = 'r' AND reltuples >= 20000;
CREATE TABLE aged_relations AS
SELECT oid FROM aged_tables
UNION
SELECT indexrelid FROM pg_index WHERE indrelid IN (SELECT oid FROM aged_tables);

CREATE FUNCTION rows_so_far() RETURNS bigint LANGUAGE sql
RETURN (SELECT sum(pg_stat_get_xact_tuples_returned(oid))::bigint FROM aged_relations);

-- An argument that asks for something recent, or for an id.
CREATE FUNCTION recent(type regtype, id bytea) RETURNS text LANGUAGE sql
RETURN CASE type::text
	WHEN 'bigint' THEN '19999'
	WHEN 'integer' THEN '19999'
	WHEN 'smallint' THEN '1'
	WHEN 'boolean' THEN 'true'
	WHEN 'bytea' THEN quote_literal(id)
	WHEN 'text' THEN quote_literal('stopped')
	WHEN 'timestamp with time zone' THEN quote_literal('2001-01-01')
	ELSE 'NULL'
END;

-- The most rows and index entries of aged tables that a statement reads in one call. Its writes are undone. The object
-- chosen has the arguments that are not recent(), by parameters such as "$1".
CREATE FUNCTION rows_read(statement text, chosen jsonb, id bytea) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
	-- From the sixth call on, Postgres may use a plan that does not know the arguments.
	calls constant integer := 6;
	prepared constant text := gen_random_uuid();
	arguments text;
	before bigint;
	most bigint := 0;
BEGIN
	EXECUTE format('PREPARE %I AS %s', prepared, statement);
	SELECT '(' || string_agg(coalesce(chosen ->> ('$' || p.place), usual.argument), ', ' ORDER BY p.place) || ')'
	INTO arguments
	FROM pg_prepared_statements AS s
	CROSS JOIN unnest(s.parameter_types) WITH ORDINALITY AS p (type, place)
	JOIN pg_type AS t ON t.oid = p.type
	CROSS JOIN LATERAL (
		SELECT CASE t.typelem
			WHEN 0 THEN public.recent(p.type, id)
			ELSE format('ARRAY[%s]::%s', public.recent(t.typelem, id), p.type)
		END AS argument
	) AS usual
	WHERE s.name = prepared;

	FOR attempt IN 1..calls LOOP
		before := public.rows_so_far();
		BEGIN
			EXECUTE format('EXPLAIN (ANALYZE, TIMING false) EXECUTE %I %s', prepared, arguments);
			RAISE 'undo';
		EXCEPTION WHEN raise_exception OR unique_violation THEN
			most := greatest(most, public.rows_so_far() - before);
		END;
	END LOOP;
	RETURN most;
END
$$;
