CREATE TABLE newcomers (
	round      bigint PRIMARY KEY,
	registered bigint NOT NULL
);
COMMENT ON TABLE newcomers IS 'How many keys with neither an ATX nor a certificate each round has accepted.';
