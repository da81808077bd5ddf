CREATE TABLE identity_options (
	node_id  bytea PRIMARY KEY CHECK (length(node_id) = 32),
	key_file text NOT NULL,
	units    bigint NOT NULL CHECK (units >= 0),
	coinbase bytea CHECK (length(coinbase) = 24),
	placement text NOT NULL,
	-- An operator has confirmed that the labels beyond units are deleted.
	shrink   boolean NOT NULL DEFAULT false
);
COMMENT ON TABLE identity_options IS 'Settings of single identities; 0, NULL and the empty text are those of the node.';

ALTER TABLE tasks ADD COLUMN taken_at timestamptz;
COMMENT ON COLUMN tasks.taken_at IS 'The start of the last attempt.';
