-- What the API's lists need. A block may change 100,000 accounts, and these tables cost
-- as much as all others together: they follow the layers, after each is committed.
CREATE TABLE listed (
	single boolean PRIMARY KEY DEFAULT true CHECK (single),
	layer  bigint  NOT NULL
);
COMMENT ON TABLE listed IS 'The last layer that the tables for lists include; readers look up later ones themselves.';
INSERT INTO listed (layer) VALUES (-1);

CREATE TABLE newest (address bytea PRIMARY KEY, layer integer NOT NULL);
COMMENT ON TABLE newest IS 'The layer of each account''s newest version.';
CREATE INDEX newest_layer ON newest (layer DESC, address);

CREATE TABLE touches (
	address bytea  NOT NULL,
	layer   bigint NOT NULL,
	id      bytea  NOT NULL,
	PRIMARY KEY (address, layer, id)
);
COMMENT ON TABLE touches IS 'Which accounts an executed transaction touched, in the order of lists.';

-- A coinbase has one row in reward_counts for each step.
CREATE FUNCTION reward_step(rewards bigint) RETURNS bigint LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN rewards / 4096;

CREATE TABLE reward_counts (
	rewards  bigint  NOT NULL,
	layer    integer NOT NULL,
	step     integer NOT NULL GENERATED ALWAYS AS (reward_step(rewards)) STORED,
	coinbase bytea   NOT NULL,
	PRIMARY KEY (coinbase, step)
);
COMMENT ON TABLE reward_counts IS 'How many rewards a coinbase has up to and including a layer; the empty coinbase counts all. A count replaces an earlier one of the same step. Readers start at the nearest row, and count or skip the rest.';
CREATE INDEX reward_counts_by_layer ON reward_counts (coinbase, layer);
