SELECT node_id FROM identity_options WHERE units > 0
