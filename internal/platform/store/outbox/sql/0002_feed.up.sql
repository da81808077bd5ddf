-- A row now stays until gossip or the feed has it, and is then deleted. Rows that were marked as sent may have come no
-- further than NATS, so they are sent again.
ALTER TABLE outbox DROP COLUMN sent_at;
COMMENT ON TABLE outbox IS 'Gossip messages and events that the service has committed, until they are delivered.';

-- A backlog for gossip does not slow down the events, nor the other way round.
CREATE INDEX outbox_gossip ON outbox (id) WHERE subject LIKE 'gossip.%';
CREATE INDEX outbox_events ON outbox (id) WHERE subject LIKE 'events.%';

-- All outboxes share the feed, so the first one to be migrated creates it.
CREATE SCHEMA IF NOT EXISTS events;
COMMENT ON SCHEMA events IS 'The events for users. No role writes these tables; services call events.append.';

CREATE TABLE IF NOT EXISTS events.feed (
	seq        bigint PRIMARY KEY,
	previous   bigint NOT NULL,
	end_offset bigint NOT NULL,
	body       bytea  NOT NULL
);
COMMENT ON TABLE events.feed IS 'The recent events of all services. Commits become visible in the order of seq.';
COMMENT ON COLUMN events.feed.seq IS 'Microseconds since 1970, so that a restored database uses no number again.';
COMMENT ON COLUMN events.feed.previous IS 'The seq of the event before, by which a reader knows that it has missed none.';
COMMENT ON COLUMN events.feed.end_offset IS 'The bytes of this event and of all earlier ones, also of deleted ones.';

CREATE TABLE IF NOT EXISTS events.head (
	only_row   boolean  PRIMARY KEY DEFAULT true CHECK (only_row),
	first_seq  bigint   NOT NULL DEFAULT 0,
	last_seq   bigint   NOT NULL DEFAULT 0,
	end_offset bigint   NOT NULL DEFAULT 0,
	-- Two epochs of mainnet. An identity's last event may be one epoch old, and wallets still need it.
	max_age    interval NOT NULL DEFAULT '672 hours',
	max_bytes  bigint   NOT NULL DEFAULT 512 * 1024 * 1024
);
COMMENT ON TABLE events.head IS 'The ends and the limits of the feed. Writers take turns by locking this row.';
INSERT INTO events.head DEFAULT VALUES ON CONFLICT DO NOTHING;

CREATE OR REPLACE FUNCTION events.append(bodies bytea[]) RETURNS integer
LANGUAGE plpgsql STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	head      events.head;
	now_seq   bigint := extract(epoch FROM clock.statement_timestamp()) * 1e6;
	start_seq bigint;
	newest    events.feed;
	kept_seq  bigint;
BEGIN
	SELECT * INTO STRICT head FROM events.head FOR UPDATE;
	start_seq := greatest(head.last_seq + 1, now_seq);

	INSERT INTO events.feed (seq, previous, end_offset, body)
	SELECT start_seq + n - 1,
		CASE n WHEN 1 THEN head.last_seq ELSE start_seq + n - 2 END,
		head.end_offset + sum(length(body)) OVER (ORDER BY n),
		body
	FROM unnest(bodies) WITH ORDINALITY AS added (body, n);
	SELECT * INTO STRICT newest FROM events.feed WHERE seq = start_seq + cardinality(bodies) - 1;

	SELECT seq INTO STRICT kept_seq
	FROM events.feed
	WHERE seq >= greatest(head.first_seq, now_seq - (extract(epoch FROM head.max_age) * 1e6)::bigint)
	  AND end_offset > newest.end_offset - head.max_bytes
	ORDER BY seq
	LIMIT 1;
	DELETE FROM events.feed WHERE seq >= head.first_seq AND seq < kept_seq;

	UPDATE events.head SET first_seq = kept_seq, last_seq = newest.seq, end_offset = newest.end_offset;
	RETURN cardinality(bodies);
END
$$;
COMMENT ON FUNCTION events.append IS 'Adds events to the feed, and deletes those that exceed its limits.';
