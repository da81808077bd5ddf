CREATE TABLE outbox (
	id          bigint      GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	subject     text        NOT NULL CHECK (subject <> ''),
	body        bytea       NOT NULL,
	-- The span that has added the message; empty outside of a trace.
	traceparent text        NOT NULL DEFAULT '',
	created_at  timestamptz NOT NULL DEFAULT clock.now(),
	sent_at     timestamptz
);
COMMENT ON TABLE outbox IS 'Messages that the service committed to publish; sent_at is set once a stream has them.';
CREATE INDEX outbox_waiting ON outbox (id) WHERE sent_at IS NULL;
CREATE INDEX outbox_sent ON outbox (sent_at) WHERE sent_at IS NOT NULL;

-- Relays read each lane of subjects by itself: events that wait for their stream by the
-- million do not slow down the few messages for gossip.
CREATE INDEX outbox_waiting_subject ON outbox (subject, id) WHERE sent_at IS NULL;
