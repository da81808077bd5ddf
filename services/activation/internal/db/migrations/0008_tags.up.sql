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

CREATE TABLE last_tags (
	node_id bytea NOT NULL,
	key     text COLLATE "C" NOT NULL,
	changed bigint NOT NULL,
	value   text NOT NULL,
	changes bigint NOT NULL,
	times   bigint NOT NULL,
	PRIMARY KEY (node_id, key)
);
COMMENT ON TABLE last_tags IS 'The last change of each key, and the number of its changes. Maintained by a trigger.';
COMMENT ON COLUMN last_tags.times IS 'The sum of the lower 32 bits of the times of all its changes.';

CREATE FUNCTION record_tag() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
	INSERT INTO last_tags AS t VALUES (NEW.node_id, NEW.key, NEW.changed, NEW.value, 1, NEW.changed & 4294967295)
	ON CONFLICT (node_id, key) DO UPDATE
	SET changed = greatest(t.changed, excluded.changed),
		value = CASE WHEN excluded.changed > t.changed THEN excluded.value ELSE t.value END,
		changes = t.changes + 1, times = t.times + excluded.times;
	RETURN NULL;
END
$$;
CREATE TRIGGER record_tag AFTER INSERT ON tag_changes FOR EACH ROW EXECUTE FUNCTION record_tag();
