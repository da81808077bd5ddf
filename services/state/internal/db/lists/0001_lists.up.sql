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
	sent    boolean NOT NULL DEFAULT false,
	PRIMARY KEY (address, layer, id)
);
COMMENT ON TABLE touches IS 'Which accounts an executed transaction touched, in the order of lists.';
COMMENT ON COLUMN touches.sent IS 'The account is the transaction''s principal.';
CREATE INDEX touches_sent ON touches (address, layer) WHERE sent;

-- The lists that have running counts. The function returns a table, so that the planner inlines it.
CREATE FUNCTION count_rows(list text, key bytea, first bigint, last bigint) RETURNS TABLE (total bigint)
LANGUAGE sql STABLE PARALLEL SAFE
BEGIN ATOMIC
	SELECT CASE list
		WHEN 'rewards' THEN (SELECT count(*) FROM rewards WHERE layer BETWEEN first AND last)
		WHEN 'paid' THEN (SELECT count(*) FROM rewards WHERE coinbase = key AND layer BETWEEN first AND last)
		-- An identity has at most one reward in a layer. The array, the order and the limit
		-- keep the planner from searching all rewards of these layers.
		WHEN 'earned' THEN (
			SELECT count(*)
			FROM (
				SELECT FROM rewards
				WHERE substr(node_id, 1, 3) = ANY (ARRAY[substr(key, 1, 3)]) AND node_id = key AND layer BETWEEN first AND last
				ORDER BY substr(node_id, 1, 3), layer
				LIMIT greatest(0, last - first + 1)
			) AS earned)
		WHEN 'executed' THEN (SELECT count(*) FROM results WHERE layer BETWEEN first AND last)
		WHEN 'touched' THEN (SELECT count(*) FROM touches WHERE address = key AND layer BETWEEN first AND last)
		WHEN 'sent' THEN (SELECT count(*) FROM touches WHERE address = key AND sent AND layer BETWEEN first AND last)
	END;
END;

-- A list has one row in list_counts for each step.
CREATE FUNCTION list_step(total bigint) RETURNS bigint LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN total / 4096;

CREATE TABLE list_counts (
	total bigint  NOT NULL,
	layer integer NOT NULL,
	step  integer NOT NULL GENERATED ALWAYS AS (list_step(total)) STORED,
	list  text    NOT NULL,
	key   bytea   NOT NULL,
	PRIMARY KEY (key, list, step)
);
COMMENT ON TABLE list_counts IS 'How many rows a list has up to and including a layer. A count replaces an earlier one of the same step. Readers start at the nearest row, and count or skip the rest.';
COMMENT ON COLUMN list_counts.key IS 'The account or the identity that the list belongs to; empty for a list of the whole network.';
CREATE INDEX list_counts_by_layer ON list_counts (key, list, layer);
-- Only a revert names this expression. Otherwise the planner could search all lists for the last count of one.
CREATE INDEX list_counts_to_revert ON list_counts ((layer + 0));

-- With these two, the place of a layer in the list of layers is a matter of arithmetic.
CREATE INDEX layers_after_gaps ON layers (layer) WHERE state_root IS NULL;
CREATE TABLE contested_layers (layer bigint PRIMARY KEY, blocks bigint NOT NULL);
COMMENT ON TABLE contested_layers IS 'The layers with several stored blocks. Maintained by a trigger on blocks.';

CREATE FUNCTION count_blocks() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
	INSERT INTO contested_layers
	SELECT l.layer, stored.blocks
	FROM (SELECT DISTINCT layer FROM added) AS l
	CROSS JOIN LATERAL (SELECT count(*) AS blocks FROM blocks WHERE layer = l.layer) AS stored
	WHERE stored.blocks > 1
	ON CONFLICT (layer) DO UPDATE SET blocks = excluded.blocks;
	RETURN NULL;
END
$$;
CREATE TRIGGER count_blocks AFTER INSERT ON blocks
	REFERENCING NEW TABLE AS added FOR EACH STATEMENT EXECUTE FUNCTION count_blocks();
