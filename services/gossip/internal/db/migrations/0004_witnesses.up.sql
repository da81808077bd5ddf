CREATE TABLE witnessed_epochs (
    epoch bigint PRIMARY KEY
);
COMMENT ON TABLE witnessed_epochs IS 'The epochs whose ATXs the node does not only have from peers that may be cut off from the network.';

CREATE TABLE lagging_peers (
    peer      bytea PRIMARY KEY,
    counts_at timestamptz NOT NULL
);
COMMENT ON TABLE lagging_peers IS 'The peers that have lately lacked the ballots of the network, and from when on they can be witnesses.';
