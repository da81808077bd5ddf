CREATE TABLE replicas (
    peer    text PRIMARY KEY,
    seen_at timestamptz NOT NULL
);
COMMENT ON TABLE replicas IS 'The peer ids of this node''s own replicas, which do not count as peers.';
