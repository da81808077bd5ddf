CREATE TABLE unclaimed_poets (
	ref   bytea   PRIMARY KEY,
	seq   bigint  GENERATED ALWAYS AS IDENTITY,
	bytes integer NOT NULL
);
COMMENT ON TABLE unclaimed_poets IS 'The PoET proofs from peers that no stored ATX names yet. Only the newest are kept.';
