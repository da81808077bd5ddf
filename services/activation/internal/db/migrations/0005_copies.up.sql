CREATE TABLE copies (
	id              bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	disk            text NOT NULL,
	place           text NOT NULL,
	dir             text NOT NULL,
	node_id         bytea NOT NULL CHECK (length(node_id) = 32),
	commitment      bytea NOT NULL CHECK (length(commitment) = 32),
	units           bigint NOT NULL,
	growing         bigint NOT NULL DEFAULT 0,
	nonce           bigint NOT NULL DEFAULT 0,
	complete        boolean NOT NULL,
	invalid         boolean NOT NULL DEFAULT false,
	flaw            text NOT NULL DEFAULT '',
	bytes           bigint NOT NULL,
	extent          bigint NOT NULL,
	stamp           bigint NOT NULL DEFAULT 0,
	origin          bigint NOT NULL DEFAULT 0,
	sampled_at      timestamptz NOT NULL DEFAULT '-infinity',
	verified_at     timestamptz,
	failure         text NOT NULL DEFAULT '',
	wrong           bigint[] NOT NULL DEFAULT '{}',
	unprovable      boolean NOT NULL DEFAULT false,
	preferred       boolean NOT NULL DEFAULT false,
	used            boolean NOT NULL DEFAULT false,
	UNIQUE (node_id, disk, place, dir),
	FOREIGN KEY (disk, place) REFERENCES disks ON DELETE CASCADE
);
COMMENT ON TABLE copies IS 'The inventory: each directory with PoST data that a worker has found. The columns up to origin are as it reports them.';
COMMENT ON COLUMN copies.node_id IS 'Zero if it is not known whose labels these are.';
COMMENT ON COLUMN copies.sampled_at IS 'When the last sample ended; -infinity asks for one.';
COMMENT ON COLUMN copies.verified_at IS 'When a sample was last right; NULL if the files have changed or failed since.';
COMMENT ON COLUMN copies.failure IS 'Why its last sample or proof failed.';
COMMENT ON COLUMN copies.wrong IS 'The index of a wrong label for each file that has one.';
COMMENT ON COLUMN copies.unprovable IS 'A proof has failed on it, and nothing has succeeded since.';
COMMENT ON COLUMN copies.preferred IS 'These files returned the last valid proof, or a drain moved the identity to them.';
COMMENT ON COLUMN copies.used IS 'post_data names it.';
CREATE INDEX copies_by_disk ON copies (disk, sampled_at);
CREATE INDEX copies_unused ON copies (disk, place) WHERE NOT used;

-- Only release 0.1.0 reads proved_by, sampled_at and moving_to.
ALTER TABLE post_data ADD COLUMN place text NOT NULL DEFAULT '', ADD COLUMN full_units bigint NOT NULL DEFAULT 0,
	ADD COLUMN default_units bigint NOT NULL DEFAULT 0;
COMMENT ON COLUMN post_data.place IS 'A copy of a whole disk has the same name at another place. Empty is any.';
COMMENT ON COLUMN post_data.full_units IS 'The largest size that was proved or initialized since the last shrink. A smaller copy is only a substitute.';
COMMENT ON COLUMN post_data.default_units IS 'The size that the settings of its holder request; 0 is none.';
UPDATE post_data AS s SET full_units = CASE WHEN proved_by IS NULL THEN 0 ELSE units END,
	place = coalesce((SELECT place FROM disks WHERE name = s.disk ORDER BY present DESC, seen DESC LIMIT 1), '');

ALTER TABLE tasks ADD COLUMN target_disk text, ADD COLUMN target_place text, ADD COLUMN target_dir text,
	ADD COLUMN source_disk text NOT NULL DEFAULT '', ADD COLUMN source_dir text NOT NULL DEFAULT '',
	ADD COLUMN deletable bigint NOT NULL DEFAULT 0;
COMMENT ON COLUMN tasks.target_disk IS 'With place and dir, the copy that the task is for. NULL is the one that is used.';
COMMENT ON COLUMN tasks.source_disk IS 'With dir, a copy whose labels need not be computed.';

ALTER TABLE identity_options ADD COLUMN deletable bigint NOT NULL DEFAULT 0;
COMMENT ON COLUMN identity_options.deletable IS 'The bytes that shrink confirms; 0 is those of the units that complete data loses.';
