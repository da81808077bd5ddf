-- The functions through which all other SQL reads the time.

-- name: has_clock
SELECT EXISTS (
	SELECT FROM pg_proc AS p
	JOIN pg_namespace AS n ON n.oid = p.pronamespace
	WHERE n.nspname = 'clock' AND p.proname = 'statement_timestamp'
)

-- name: create_clock
-- Each function has the volatility of the function that it calls, so the planner replaces it with that call. A
-- clause SET or SECURITY DEFINER would prevent this. The bodies are bound now, so no search_path can change them.
CREATE SCHEMA clock;
COMMENT ON SCHEMA clock IS 'All SQL of Smeshery reads the time through these functions, so that tests can replace them.';

CREATE FUNCTION clock.now() RETURNS timestamptz
LANGUAGE sql STABLE PARALLEL SAFE
RETURN pg_catalog.now();

CREATE FUNCTION clock.statement_timestamp() RETURNS timestamptz
LANGUAGE sql STABLE PARALLEL SAFE
RETURN pg_catalog.statement_timestamp();

CREATE FUNCTION clock.clock_timestamp() RETURNS timestamptz
LANGUAGE sql VOLATILE PARALLEL SAFE
RETURN pg_catalog.clock_timestamp();

-- name: grant_clock
-- Every login may call the functions of Postgres, so these need no protection from being called either.
GRANT USAGE ON SCHEMA clock TO PUBLIC;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA clock TO PUBLIC;
