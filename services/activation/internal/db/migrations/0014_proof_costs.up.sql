CREATE TABLE proof_costs (
	node_id          bytea NOT NULL CHECK (length(node_id) = 32),
	rehearsal        boolean NOT NULL GENERATED ALWAYS AS (passes = 0) STORED,
	ended_at         timestamptz NOT NULL DEFAULT clock_timestamp(),
	disk             text NOT NULL,
	-- The other columns are those of bus.v1.ProofCost. Times are in milliseconds, and rates for a second.
	bytes            bigint NOT NULL,
	nonces           integer NOT NULL,
	passes           integer NOT NULL,
	solving          bigint NOT NULL,
	reading          bigint NOT NULL,
	read_rate        bigint NOT NULL,
	hash_rate        bigint NOT NULL,
	scan_rate        bigint NOT NULL,
	remote_hash_rate bigint NOT NULL,
	cores            integer NOT NULL
);
COMMENT ON TABLE proof_costs IS 'The last 32 proofs and 32 rehearsals of each identity, as their workers report them.';
CREATE INDEX proof_costs_by_node ON proof_costs (node_id, rehearsal, ended_at);
CREATE INDEX proof_costs_by_disk ON proof_costs (disk, rehearsal, ended_at);

ALTER TABLE disks ADD COLUMN rehearsed_at timestamptz NOT NULL DEFAULT '-infinity',
	ADD COLUMN rehearsed_by text NOT NULL DEFAULT '';
COMMENT ON COLUMN disks.rehearsed_at IS 'When its last rehearsal was submitted, for the worker rehearsed_by.';
