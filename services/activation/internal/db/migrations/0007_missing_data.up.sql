-- Data that is gone is not data that was never made: it is waited for, unless an
-- operator requests that it is initialized again.

ALTER TABLE post_data
	ADD COLUMN finished boolean NOT NULL DEFAULT false,
	ADD COLUMN trouble  text NOT NULL DEFAULT '',
	ADD COLUMN reported text NOT NULL DEFAULT '',
	ADD COLUMN reinitialize   boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN post_data.finished IS 'The data was complete once.';
COMMENT ON COLUMN post_data.trouble IS 'Why data that was begun cannot be used now; empty if nothing is wrong.';
COMMENT ON COLUMN post_data.reported IS 'The trouble that operators were notified of.';
COMMENT ON COLUMN post_data.reinitialize IS 'An operator requested that what is missing is initialized again.';
UPDATE post_data SET finished = complete;

CREATE TABLE disks (
	-- Empty for a place at which no disk is mounted.
	name    text NOT NULL,
	place   text NOT NULL CHECK (place <> ''),
	present boolean NOT NULL DEFAULT true,
	-- The worker that announced it there last.
	worker  text NOT NULL DEFAULT '',
	-- The DiskStatus of its last announcement, and when that was made or its worker stopped.
	status  jsonb NOT NULL DEFAULT '{}',
	seen    timestamptz NOT NULL DEFAULT clock_timestamp(),
	-- The bytes that all data which is placed on it may have. Writing labels does not change that.
	capacity bigint NOT NULL DEFAULT 0,
	PRIMARY KEY (name, place)
);
COMMENT ON TABLE disks IS 'Disks by the places (WORKER:DISK) where workers found them, and whether each is there now.';
CREATE INDEX disks_by_place ON disks (place);

CREATE TABLE drains (
	disk  text PRIMARY KEY,
	-- Those of its data when the drain began.
	units bigint NOT NULL
);
COMMENT ON TABLE drains IS 'Disks whose data moves to others. A row outlasts the drain: the disk still has the old copies.';
