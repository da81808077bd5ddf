-- Peers of which the node has all ATXs that they list for a past epoch. An epoch is listed until it has two.
CREATE TABLE synced_epochs (
	epoch     bigint NOT NULL,
	peer      bytea NOT NULL,
	synced_at timestamptz NOT NULL DEFAULT clock.now(),
	PRIMARY KEY (epoch, peer)
);

CREATE TABLE witnessed_epochs (
	epoch bigint PRIMARY KEY
);
COMMENT ON TABLE witnessed_epochs IS 'The epochs whose ATXs the node does not only have from peers that may be cut off from the network.';

CREATE TABLE lagging_peers (
	peer      bytea PRIMARY KEY,
	counts_at timestamptz NOT NULL
);
COMMENT ON TABLE lagging_peers IS 'The peers that have lately lacked the ballots of the network, and from when on they can be witnesses.';

CREATE TABLE replicas (
	peer    text PRIMARY KEY,
	seen_at timestamptz NOT NULL
);
COMMENT ON TABLE replicas IS 'The peer ids of this node''s own replicas, which do not count as peers.';
