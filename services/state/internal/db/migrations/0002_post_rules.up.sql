ALTER TABLE genesis ADD COLUMN post_rules text NOT NULL DEFAULT '';
COMMENT ON COLUMN genesis.post_rules IS 'The PoST parameters of the network; empty if only 0.1.0 has run.';
