-- What operators look at. No decision of the node depends on it.

CREATE TABLE step_history (
	node_id       bytea NOT NULL CHECK (length(node_id) = 32),
	publish_epoch bigint NOT NULL,
	step          text NOT NULL,
	began         timestamptz NOT NULL,
	failure       text NOT NULL,
	failed_at     timestamptz,
	PRIMARY KEY (node_id, publish_epoch, step)
);
COMMENT ON TABLE step_history IS 'When each step first began, and its last failure; retries add no rows. Maintained by a trigger on steps.';
CREATE INDEX step_history_failed ON step_history (failed_at) WHERE failed_at IS NOT NULL;

CREATE FUNCTION record_step() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
	INSERT INTO step_history AS h
	VALUES (NEW.node_id, NEW.publish_epoch, NEW.step, NEW.since, NEW.note, CASE WHEN NEW.note <> '' THEN clock_timestamp() END)
	ON CONFLICT (node_id, publish_epoch, step) DO UPDATE SET failure = excluded.failure, failed_at = excluded.failed_at
	WHERE excluded.failure NOT IN ('', h.failure);
	RETURN NULL;
END
$$;
CREATE TRIGGER record_step AFTER INSERT OR UPDATE ON steps FOR EACH ROW EXECUTE FUNCTION record_step();

ALTER TABLE tasks
	ADD COLUMN measured_at   timestamptz,
	ADD COLUMN measured_done bigint NOT NULL DEFAULT 0,
	ADD COLUMN advanced_at   timestamptz;
COMMENT ON COLUMN tasks.measured_done IS 'The first progress of the attempt or pass, at measured_at: speeds leave out what earlier attempts did.';
COMMENT ON COLUMN tasks.advanced_at IS 'When done last changed.';

CREATE TABLE workers (
	name   text PRIMARY KEY,
	report jsonb NOT NULL CHECK (octet_length(report::text) < 65536),
	seen   timestamptz NOT NULL DEFAULT clock_timestamp()
);
COMMENT ON TABLE workers IS 'The last report of each post-worker that runs or was lost.';

-- Signatures, which are nearly all rows, do not pay for this index.
CREATE INDEX audit_rare ON audit (event, id) WHERE event IN ('refused', 'act');
CREATE INDEX audit_results ON audit (major) WHERE event = 'act_result';
