-- Peers of which the node has all ATXs that they list for a past epoch. An epoch is listed until it has two.
CREATE TABLE synced_epochs (
    epoch     bigint NOT NULL,
    peer      bytea NOT NULL,
    synced_at timestamptz NOT NULL DEFAULT now(),
    PRIMARY KEY (epoch, peer)
);
