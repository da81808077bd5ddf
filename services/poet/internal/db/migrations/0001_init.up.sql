CREATE TABLE server (
	single        boolean PRIMARY KEY DEFAULT true CHECK (single),
	-- What the service signs as, and its first proof-of-work challenge.
	seed          bytea NOT NULL CHECK (length(seed) = 32),
	pow_challenge bytea NOT NULL CHECK (length(pow_challenge) = 32),
	-- The network's calendar that the rounds are numbered by.
	schedule      text NOT NULL
);
COMMENT ON TABLE server IS 'One row: who this PoET is.';

CREATE TABLE rounds (
	round     bigint PRIMARY KEY CHECK (round >= 0),
	-- NULL while it takes registrations.
	closed_at timestamptz,
	-- Set when the worker gave up on it, with the reason.
	skipped   text
);
COMMENT ON TABLE rounds IS 'Rounds that registrations were taken for.';

CREATE TABLE registrations (
	round     bigint NOT NULL REFERENCES rounds,
	node_id   bytea NOT NULL CHECK (length(node_id) = 32),
	challenge bytea NOT NULL CHECK (length(challenge) = 32),
	PRIMARY KEY (round, node_id) INCLUDE (challenge) -- the members are read in this order
);
COMMENT ON TABLE registrations IS 'One challenge an identity and round.';

CREATE TABLE newcomers (
	round      bigint PRIMARY KEY,
	registered bigint NOT NULL
);
COMMENT ON TABLE newcomers IS 'How many keys with neither an ATX nor a certificate each round has accepted.';

CREATE TABLE proofs (
	round bigint PRIMARY KEY REFERENCES rounds,
	-- The number of bytes in proof_pieces.
	size   bigint NOT NULL,
	root   bytea NOT NULL,
	leaves bigint NOT NULL,
	made_at timestamptz NOT NULL DEFAULT clock.clock_timestamp()
);
COMMENT ON TABLE proofs IS 'Finished rounds.';

CREATE TABLE proof_pieces (
	round bigint NOT NULL REFERENCES rounds,
	-- The number of bytes before the piece.
	start bigint NOT NULL,
	body  bytea NOT NULL,
	PRIMARY KEY (round, start)
);
ALTER TABLE proof_pieces ALTER COLUMN body SET STORAGE EXTERNAL; -- hashes do not compress
COMMENT ON TABLE proof_pieces IS 'The response with the proof and the members of a round.';
