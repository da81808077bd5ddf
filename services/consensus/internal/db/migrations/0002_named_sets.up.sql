-- The last epoch of a stored ballot that names the set. It may be later than that of the set's ATXs.
ALTER TABLE activesets ADD COLUMN named bigint NOT NULL DEFAULT 0;

CREATE TABLE set_weights (
	seq    bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	id     bytea NOT NULL CHECK (length(id) = 32),
	weight bigint NOT NULL
);
COMMENT ON TABLE set_weights IS 'The weights of the last sets that ballots have named. They outlast the sets.';
