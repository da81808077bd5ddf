ALTER TYPE task_kind ADD VALUE 'PostHide';
ALTER TYPE task_kind ADD VALUE 'PostChecksum';

ALTER TABLE copies
	ADD COLUMN borrowed text NOT NULL DEFAULT '',
	ADD COLUMN deletable bigint NOT NULL DEFAULT 0,
	ADD COLUMN spare_for bigint REFERENCES copies ON DELETE SET NULL,
	ADD COLUMN compared_with bigint,
	ADD COLUMN suspects bigint[] NOT NULL DEFAULT '{}',
	ADD COLUMN obstacle text NOT NULL DEFAULT '',
	ADD COLUMN obstacle_at timestamptz;
CREATE INDEX copies_by_spare_for ON copies (spare_for) WHERE spare_for IS NOT NULL;
CREATE INDEX copies_by_compared_with ON copies (compared_with) WHERE compared_with IS NOT NULL;
COMMENT ON COLUMN copies.borrowed IS 'The other file systems than that of its disk on which it has files, separated by spaces.';
COMMENT ON COLUMN copies.deletable IS 'The bytes of it whose deletion an operator has confirmed; 0 is no confirmation.';
COMMENT ON COLUMN copies.spare_for IS 'The copy that was verified while this one was out of reach. NULL if either has changed since.';
COMMENT ON COLUMN copies.compared_with IS 'Like spare_for, for a read-only copy: the checksums have matched, but its files were not hidden.';
COMMENT ON COLUMN copies.suspects IS 'The index of a label for each file whose checksum has differed from that of the used copy.';
COMMENT ON COLUMN copies.obstacle IS 'Why the last verification without it has failed, at obstacle_at.';

ALTER TABLE post_data
	ADD COLUMN move_to text NOT NULL DEFAULT '',
	ADD COLUMN move_rate bigint NOT NULL DEFAULT 0;
COMMENT ON COLUMN post_data.move_to IS 'The placement to which an operator has the data moved; empty once it is there.';
COMMENT ON COLUMN post_data.move_rate IS 'The most bytes that the move reads from a disk in a second; 0 is no limit.';

ALTER TABLE drains
	ADD COLUMN destination text NOT NULL DEFAULT '',
	ADD COLUMN rate bigint NOT NULL DEFAULT 0,
	ADD COLUMN keep_device boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN drains.destination IS 'With rate and keep_device, as in bus.v1.DrainRequest.';

ALTER TABLE disks ADD COLUMN stored bigint NOT NULL DEFAULT 0;
COMMENT ON COLUMN disks.stored IS 'The bytes of its capacity that were written at its last scan.';

CREATE TYPE verification_stage AS ENUM ('hiding', 'reading', 'proving', 'passed');
CREATE TABLE verifications (
	node_id      bytea PRIMARY KEY CHECK (length(node_id) = 32),
	unused_copy  bigint NOT NULL,
	used_copy    bigint NOT NULL,
	stage        verification_stage NOT NULL DEFAULT 'hiding',
	challenge    bytea NOT NULL CHECK (length(challenge) = 32),
	needs_proof  boolean NOT NULL,
	hide_task    bigint,
	hide_attempt integer,
	checksums    bytea NOT NULL DEFAULT '',
	stage_task   bigint
);
COMMENT ON TABLE verifications IS 'The used copies that are being verified while an unused copy is out of reach.';
COMMENT ON COLUMN verifications.hide_task IS 'The PostHide of the unused copy; NULL if its disk is unmounted instead.';
COMMENT ON COLUMN verifications.hide_attempt IS 'The attempt that hides the files. Any other attempt has put them back in between.';
COMMENT ON COLUMN verifications.checksums IS 'The bus.v1.Checksums of the hidden files.';
COMMENT ON COLUMN verifications.stage_task IS 'The PostChecksum or the PostProve of the used copy that the stage waits for.';

CREATE TABLE disk_requests (
	id         bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	worker     text NOT NULL,
	request    jsonb NOT NULL,
	result     jsonb,
	expires_at timestamptz NOT NULL
);
COMMENT ON TABLE disk_requests IS 'What operators ask of storage workers (bus.v1.DiskRequest), while they wait for the result.';

-- The rows of other identities come only from the word of a worker.
CREATE FUNCTION is_known_identity(id bytea) RETURNS boolean LANGUAGE sql STABLE AS $$
	SELECT EXISTS (SELECT FROM activation.steps WHERE node_id = id)
		OR EXISTS (SELECT FROM activation.signing_records WHERE node_id = id)
		OR EXISTS (SELECT FROM activation.identity_options WHERE node_id = id)
		OR EXISTS (SELECT FROM activation.initializations WHERE node_id = id)
		OR EXISTS (SELECT FROM activation.tasks AS t WHERE t.kind = 'PostInit' AND t.node_id = is_known_identity.id)
$$;
