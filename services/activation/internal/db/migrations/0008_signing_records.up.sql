CREATE TABLE signing_records (
	node_id bytea PRIMARY KEY CHECK (length(node_id) = 32),
	state   text NOT NULL DEFAULT 'listening' CHECK (state IN ('active', 'listening', 'halted', 'retired')),
	reason  text NOT NULL DEFAULT 'no_history',
	since   bigint NOT NULL DEFAULT 0,
	marks   bytea NOT NULL DEFAULT '',
	digest  bigint NOT NULL DEFAULT 0,
	stopped boolean NOT NULL GENERATED ALWAYS AS (state IN ('halted', 'retired')) STORED
) WITH (fillfactor = 40); -- each round of hare may update every row
ALTER TABLE signing_records ALTER COLUMN marks SET STORAGE PLAIN;
COMMENT ON TABLE signing_records IS 'The signing.Record of each local identity. A file beside the keys has the same, and repairs this table.';
COMMENT ON COLUMN signing_records.state IS 'Follows from the reason.';
COMMENT ON COLUMN signing_records.since IS 'When the reason began, in microseconds since 1970.';
COMMENT ON COLUMN signing_records.marks IS 'The highest signed slots of each kind, with the hashes of the signed bytes.';
COMMENT ON COLUMN signing_records.digest IS 'A checksum of the marks, by which the table is compared with the file.';
COMMENT ON COLUMN signing_records.stopped IS 'No process holds the identity''s lease, and no work is done for it.';
