ALTER TABLE proof_costs ADD COLUMN version text NOT NULL DEFAULT '';
COMMENT ON COLUMN proof_costs.version IS 'The release of the worker; empty if the worker or activation was 0.1.0.';
