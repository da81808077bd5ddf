ALTER TABLE copies ADD COLUMN adopted boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN copies.adopted IS 'The identity has used it as its own, and not as a substitute, so other copies may be given up for it.';

-- A drain or a move may have led an identity to any copy that a scan had found.
UPDATE copies AS c
SET adopted = true
WHERE used
	AND NOT EXISTS (
		SELECT FROM copies AS other
		WHERE other.node_id = c.node_id
			AND NOT other.used
			AND (other.has_proved OR other.deletable > 0 OR other.disk IN (SELECT disk FROM drains)));

CREATE TABLE confirmations_database (
	one         boolean PRIMARY KEY DEFAULT true CHECK (one),
	incarnation text NOT NULL,
	clean_stop  text NOT NULL DEFAULT ''
);
COMMENT ON TABLE confirmations_database IS 'The database and the start of its server in which operators have given the stored confirmations. In any other, they are withdrawn.';
COMMENT ON COLUMN confirmations_database.clean_stop IS 'Describes the file that the node wrote when it stopped; empty while it runs.';
