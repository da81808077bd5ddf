CREATE TABLE finality (
	one_row      boolean PRIMARY KEY DEFAULT true CHECK (one_row),
	final_layer  bigint NOT NULL,
	-- The layer in which a third of the weight was found silent, and its share; both 0 if finality does not wait.
	silent_since bigint NOT NULL DEFAULT 0,
	silent_share double precision NOT NULL DEFAULT 0,
	-- The identities that have recently voted. It may be some layers older than the other columns.
	voters       bytea
);
ALTER TABLE finality ALTER COLUMN voters SET STORAGE EXTERNAL; -- ids do not compress
COMMENT ON TABLE finality IS 'The last layer that the APIs report as final, and the silent weight that holds it back.';

-- What the node has verified and applied so far stays final.
INSERT INTO finality (final_layer)
SELECT max(layer) FROM block_validity
WHERE valid AND layer <= (SELECT max(layer) FROM layers WHERE aggregated_hash IS NOT NULL)
HAVING max(layer) IS NOT NULL;
