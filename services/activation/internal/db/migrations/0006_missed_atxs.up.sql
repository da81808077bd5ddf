CREATE TABLE missed_atxs (
	publish_epoch bigint NOT NULL,
	node_id       bytea NOT NULL CHECK (length(node_id) = 32),
	cause         text NOT NULL,
	PRIMARY KEY (publish_epoch, node_id)
);
COMMENT ON TABLE missed_atxs IS 'Why local identities could not publish in an epoch. A row is written soon after the deadline, and never changes.';
