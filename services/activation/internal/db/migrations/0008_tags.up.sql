CREATE TABLE tag_changes (
	node_id bytea NOT NULL CHECK (length(node_id) = 32),
	key     text COLLATE "C" NOT NULL,
	changed bigint NOT NULL,
	value   text NOT NULL,
	PRIMARY KEY (node_id, key, changed)
);
COMMENT ON TABLE tag_changes IS 'The history of the tags of identities. Rows never change. A file beside the keys has the same, and repairs this table.';
COMMENT ON COLUMN tag_changes.changed IS 'Microseconds since 1970.';
COMMENT ON COLUMN tag_changes.value IS 'Empty if the tag was removed.';
