CREATE TABLE placements (
	task     bigint PRIMARY KEY,
	disk     text NOT NULL,
	place    text NOT NULL,
	units    bigint NOT NULL,
	obstacle text NOT NULL
);
COMMENT ON TABLE placements IS 'The disk that each open initialization is to get. It follows from the other tables, and may change until a worker starts the task.';
COMMENT ON COLUMN placements.units IS 'What the task adds to its disk.';
COMMENT ON COLUMN placements.obstacle IS 'Why the task has no disk; empty if it has one. The disk is then the one that the obstacle concerns, if any.';

ALTER TABLE tasks ADD COLUMN returned_by text[] NOT NULL DEFAULT '{}';
COMMENT ON COLUMN tasks.returned_by IS 'The storage workers that have given an initialization back without usable labels, the latest last.';
