CREATE TABLE documents (
	epoch  bigint NOT NULL CHECK (epoch >= 0),
	-- The suffix of its name: a beacon, or an active set.
	kind   text NOT NULL CHECK (kind IN ('bc', 'as')),
	-- Zeros for an active set.
	beacon bytea NOT NULL CHECK (length(beacon) = 4),
	-- The number of ids in its pieces.
	ids    bigint NOT NULL DEFAULT 0,
	PRIMARY KEY (epoch, kind)
);
COMMENT ON TABLE documents IS 'Published documents. They never change.';

CREATE TABLE pieces (
	epoch bigint NOT NULL,
	-- The number of ids before the piece.
	start bigint NOT NULL,
	ids   bytea NOT NULL CHECK (length(ids) > 0 AND length(ids) % 32 = 0),
	PRIMARY KEY (epoch, start)
);
ALTER TABLE pieces ALTER COLUMN ids SET STORAGE EXTERNAL; -- hashes do not compress
COMMENT ON TABLE pieces IS 'The ids of the published active sets.';
