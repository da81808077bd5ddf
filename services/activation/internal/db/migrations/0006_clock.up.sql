-- Defaults and functions read the time through the schema clock, as all statements do. No row is rewritten.
ALTER TABLE audit ALTER at SET DEFAULT clock.clock_timestamp();
ALTER TABLE steps ALTER since SET DEFAULT clock.clock_timestamp();
ALTER TABLE tasks ALTER created_at SET DEFAULT clock.clock_timestamp();
ALTER TABLE settings ALTER since SET DEFAULT clock.clock_timestamp();
ALTER TABLE disks ALTER seen SET DEFAULT clock.clock_timestamp();
ALTER TABLE missed_epochs ALTER noticed SET DEFAULT clock.clock_timestamp();
ALTER TABLE interruptions
	ALTER day SET DEFAULT clock.now()::date,
	ALTER began SET DEFAULT clock.clock_timestamp();
ALTER TABLE workers ALTER seen SET DEFAULT clock.clock_timestamp();
ALTER TABLE proof_costs ALTER ended_at SET DEFAULT clock.clock_timestamp();

-- The body is a string, so that the function is not bound to the table: a restore replaces that with the old one.
CREATE OR REPLACE FUNCTION held_within(milliseconds bigint) RETURNS TABLE (worker text, id bigint)
LANGUAGE sql STABLE AS $$
	SELECT h.worker, unnest(h.tasks)
	FROM activation.held_proofs AS h
	WHERE h.heartbeat >= clock.statement_timestamp() - milliseconds * interval '1 millisecond'
$$;

CREATE OR REPLACE FUNCTION end_interruption() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
	UPDATE interruptions
	SET ended = clock.clock_timestamp()
	WHERE node_id = NEW.node_id
		AND cause = TG_ARGV[0]
		AND NOT isfinite(ended);
	RETURN NULL;
END
$$;
