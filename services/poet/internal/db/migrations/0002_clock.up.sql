ALTER TABLE proofs ALTER made_at SET DEFAULT clock.clock_timestamp();
