-- Unlogged, because the layers are over when Postgres has recovered from a crash.
CREATE UNLOGGED TABLE proposals (
	id    bytea PRIMARY KEY CHECK (length(id) = 20),
	layer bigint NOT NULL,
	blob  bytea NOT NULL
);
ALTER TABLE proposals ALTER COLUMN blob SET STORAGE EXTERNAL; -- ids do not compress
COMMENT ON TABLE proposals IS 'Proposals of the last layers, as the bytes that arrived, for peers that request them and for the next leader.';
