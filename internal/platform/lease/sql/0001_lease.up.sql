CREATE TABLE lease_holders (
	holder     text        PRIMARY KEY CHECK (holder <> ''),
	expires_at timestamptz NOT NULL,
	revision   uuid        NOT NULL DEFAULT gen_random_uuid(),
	lapses     bigint      NOT NULL DEFAULT 0
);
COMMENT ON TABLE lease_holders IS 'The heartbeat of each replica. All its leases expire with this row.';
COMMENT ON COLUMN lease_holders.lapses IS 'How often the row was renewed after it had expired.';
COMMENT ON COLUMN lease_holders.revision IS 'Changes whenever the holder gains or loses a lease. It is random, so that a database that was set back repeats none.';

CREATE TABLE lease (
	name        text   PRIMARY KEY CHECK (name <> ''),
	term        bigint NOT NULL CHECK (term > 0),
	-- Schema.ArchiveTx moves tables in the order of their names, which this reference needs.
	holder      text   NOT NULL REFERENCES lease_holders,
	released_at timestamptz
);
COMMENT ON TABLE lease IS 'Who owns what, and under which term. Rows are never deleted, terms only grow.';

CREATE FUNCTION lease_only_grows() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	IF TG_OP = 'DELETE' THEN
		RAISE EXCEPTION 'a lease is never deleted';
	END IF;
	IF NEW.term < OLD.term OR NEW.name <> OLD.name THEN
		RAISE EXCEPTION 'the term of a lease only grows';
	END IF;
	IF NEW.holder <> OLD.holder AND NEW.term = OLD.term THEN
		RAISE EXCEPTION 'a new holder wants a new term';
	END IF;
	RETURN NEW;
END
$$;

CREATE TRIGGER lease_only_grows BEFORE UPDATE OR DELETE ON lease
	FOR EACH ROW EXECUTE FUNCTION lease_only_grows();

CREATE FUNCTION revise_lease_holders() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
	UPDATE lease_holders
	SET revision = gen_random_uuid()
	WHERE holder = ANY (ARRAY(SELECT DISTINCT holder FROM changed WHERE released_at IS NULL));
	RETURN NULL;
END
$$;

CREATE TRIGGER revise_first_holders AFTER INSERT ON lease REFERENCING NEW TABLE AS changed
	FOR EACH STATEMENT EXECUTE FUNCTION revise_lease_holders();
CREATE TRIGGER revise_new_holders AFTER UPDATE ON lease REFERENCING NEW TABLE AS changed
	FOR EACH STATEMENT EXECUTE FUNCTION revise_lease_holders();
CREATE TRIGGER revise_old_holders AFTER UPDATE ON lease REFERENCING OLD TABLE AS changed
	FOR EACH STATEMENT EXECUTE FUNCTION revise_lease_holders();
