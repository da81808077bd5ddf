-- What operators look at. No decision of the node depends on it.

CREATE TABLE step_history (
	node_id       bytea NOT NULL CHECK (length(node_id) = 32),
	publish_epoch bigint NOT NULL,
	step          text NOT NULL,
	began         timestamptz NOT NULL,
	failure       text NOT NULL,
	PRIMARY KEY (node_id, publish_epoch, step)
);
COMMENT ON TABLE step_history IS 'When each step first began, and its last failure; retries add no rows. Maintained by a trigger on steps.';

CREATE FUNCTION record_step() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
	INSERT INTO step_history AS h
	VALUES (NEW.node_id, NEW.publish_epoch, NEW.step, NEW.since, NEW.message)
	ON CONFLICT (node_id, publish_epoch, step) DO UPDATE SET failure = excluded.failure
	WHERE excluded.failure NOT IN ('', h.failure);
	RETURN NULL;
END
$$;
CREATE TRIGGER record_step AFTER INSERT OR UPDATE ON steps FOR EACH ROW EXECUTE FUNCTION record_step();

CREATE TABLE ended_sessions (
	id       text PRIMARY KEY CHECK (octet_length(id) <= 64),
	operator boolean NOT NULL,
	expires  timestamptz NOT NULL
);
COMMENT ON TABLE ended_sessions IS 'The last sessions of the console whose users signed out, for each role.';

CREATE TABLE missed_epochs (
	node_id bytea PRIMARY KEY CHECK (length(node_id) = 32),
	epoch   bigint NOT NULL,
	noticed timestamptz NOT NULL DEFAULT clock_timestamp()
);
COMMENT ON TABLE missed_epochs IS 'Identities that work on an ATX without having published the one before, for whatever reason; epoch is the target of that one.';

CREATE FUNCTION record_missed_epoch() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
	published bigint := (SELECT max(publish_epoch) FROM last_posts_of(NEW.node_id, 4294967296));
BEGIN
	IF coalesce(published < NEW.publish_epoch - 1, EXISTS (
		SELECT FROM step_history WHERE node_id = NEW.node_id AND publish_epoch BETWEEN 1 AND NEW.publish_epoch - 1
	)) THEN
		INSERT INTO missed_epochs AS m VALUES (NEW.node_id, NEW.publish_epoch)
		ON CONFLICT (node_id) DO UPDATE SET epoch = excluded.epoch, noticed = excluded.noticed WHERE m.epoch <> excluded.epoch;
	ELSE
		DELETE FROM missed_epochs WHERE node_id = NEW.node_id;
	END IF;
	RETURN NULL;
END
$$;
CREATE TRIGGER record_missed_epoch AFTER UPDATE ON steps FOR EACH ROW
	WHEN (NEW.publish_epoch NOT IN (0, OLD.publish_epoch)) EXECUTE FUNCTION record_missed_epoch();

CREATE TABLE poet_rounds (
	publish_epoch bigint NOT NULL,
	poet          text NOT NULL,
	ticks         bigint NOT NULL,
	PRIMARY KEY (publish_epoch, poet)
);
COMMENT ON TABLE poet_rounds IS 'The ticks of the valid proofs that PoETs returned for local identities, chosen or not.';

CREATE TABLE interruptions (
	node_id bytea NOT NULL CHECK (length(node_id) = 32),
	cause   text NOT NULL,
	day     date NOT NULL DEFAULT current_date,
	began   timestamptz NOT NULL DEFAULT clock_timestamp(),
	ended   timestamptz NOT NULL DEFAULT 'infinity',
	PRIMARY KEY (node_id, cause, day)
);
COMMENT ON TABLE interruptions IS 'When identities were halted, stopped or without their data. Those that begin on the same day share a row. Maintained by triggers.';
CREATE INDEX interruptions_recent ON interruptions (ended);

CREATE FUNCTION begin_interruption() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
	INSERT INTO interruptions (node_id, cause)
	SELECT NEW.node_id, TG_ARGV[0]
	WHERE NOT EXISTS (SELECT FROM interruptions WHERE node_id = NEW.node_id AND cause = TG_ARGV[0] AND NOT isfinite(ended))
	ON CONFLICT (node_id, cause, day) DO UPDATE SET ended = 'infinity';
	RETURN NULL;
END
$$;
CREATE FUNCTION end_interruption() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
	UPDATE interruptions SET ended = clock_timestamp() WHERE node_id = NEW.node_id AND cause = TG_ARGV[0] AND NOT isfinite(ended);
	RETURN NULL;
END
$$;
CREATE TRIGGER begin_interruption AFTER INSERT OR UPDATE OF state ON signing_records FOR EACH ROW
	WHEN (NEW.state = 'halted') EXECUTE FUNCTION begin_interruption('halted');
CREATE TRIGGER end_interruption AFTER UPDATE OF state ON signing_records FOR EACH ROW
	WHEN (OLD.state = 'halted' AND NEW.state <> 'halted') EXECUTE FUNCTION end_interruption('halted');
CREATE TRIGGER begin_interruption AFTER INSERT OR UPDATE OF step ON steps FOR EACH ROW
	WHEN (NEW.step = 'stopped') EXECUTE FUNCTION begin_interruption('stopped');
CREATE TRIGGER end_interruption AFTER UPDATE OF step ON steps FOR EACH ROW
	WHEN (OLD.step = 'stopped' AND NEW.step <> 'stopped') EXECUTE FUNCTION end_interruption('stopped');
CREATE TRIGGER begin_interruption AFTER INSERT OR UPDATE OF trouble ON post_data FOR EACH ROW
	WHEN (NEW.trouble <> '') EXECUTE FUNCTION begin_interruption('data_missing');
CREATE TRIGGER end_interruption AFTER UPDATE OF trouble ON post_data FOR EACH ROW
	WHEN (OLD.trouble <> '' AND NEW.trouble = '') EXECUTE FUNCTION end_interruption('data_missing');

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
CREATE INDEX audit_rare ON audit (event, id) WHERE event IN ('refused', 'action');
CREATE INDEX audit_results ON audit (major) WHERE event = 'action_result';
