-- Relays read each lane of subjects by itself: events that wait for their stream by the
-- million do not slow down the few messages for gossip.
CREATE INDEX outbox_waiting_subject ON outbox (subject, id) WHERE sent_at IS NULL;
