CREATE TABLE atx_chunks (
	publish_epoch integer NOT NULL,
	-- The chunk has all ATXs of its epoch after after_seq, up to and with last_seq.
	after_seq     bigint NOT NULL,
	last_seq      bigint NOT NULL,
	-- 120 bytes for each ATX.
	packed        bytea NOT NULL CHECK (length(packed) % 120 = 0),
	PRIMARY KEY (publish_epoch, after_seq)
);
ALTER TABLE atx_chunks ALTER COLUMN packed SET STORAGE EXTERNAL; -- hashes do not compress
COMMENT ON TABLE atx_chunks IS 'A cache of the columns of recent ATXs that consensus loads. Any of its rows may be missing.';
