-- compatible from: 0007
-- Kinds and states of tasks get names. A cancelled task was a failed task with the error 'cancelled'.
CREATE TYPE task_kind AS ENUM (
	'PostInit', 'PostProve', 'K2Pow', 'PostDelete', 'PostCheck', 'PostRepair', 'PostRehearse');
CREATE TYPE task_state AS ENUM ('waiting', 'running', 'completed', 'failed', 'cancelled');

DROP INDEX tasks_waiting, tasks_running, tasks_due, tasks_ended;
ALTER TABLE tasks
	DROP CONSTRAINT tasks_kind_check,
	DROP CONSTRAINT tasks_state_check,
	DROP CONSTRAINT tasks_check,
	DROP CONSTRAINT tasks_check1,
	DROP CONSTRAINT tasks_check2,
	ALTER state DROP DEFAULT;

ALTER TABLE tasks
	ALTER kind TYPE task_kind USING CASE kind
		WHEN 1 THEN 'PostInit'
		WHEN 2 THEN 'PostProve'
		WHEN 3 THEN 'K2Pow'
		WHEN 5 THEN 'PostDelete'
		WHEN 6 THEN 'PostCheck'
		WHEN 7 THEN 'PostRepair'
		WHEN 8 THEN 'PostRehearse'
	END::task_kind,
	ALTER state TYPE task_state USING CASE
		WHEN state = 1 THEN 'waiting'
		WHEN state = 2 THEN 'running'
		WHEN state = 3 THEN 'completed'
		WHEN error = 'cancelled' THEN 'cancelled'
		ELSE 'failed'
	END::task_state;
UPDATE tasks SET error = '' WHERE state = 'cancelled';

ALTER TABLE tasks
	ALTER state SET DEFAULT 'waiting',
	ADD CONSTRAINT running_has_worker CHECK ((state = 'running') = (worker IS NOT NULL AND heartbeat IS NOT NULL)),
	ADD CONSTRAINT completed_has_result CHECK ((state = 'completed') = (result IS NOT NULL)),
	ADD CONSTRAINT ended_has_time CHECK ((state IN ('completed', 'failed', 'cancelled')) = (ended_at IS NOT NULL));
CREATE INDEX tasks_waiting ON tasks (deadline, id) WHERE state = 'waiting';
CREATE INDEX tasks_running ON tasks (heartbeat) WHERE state = 'running';
CREATE INDEX tasks_due ON tasks (deadline) WHERE state IN ('waiting', 'running');
CREATE INDEX tasks_ended ON tasks (ended_at) WHERE state IN ('completed', 'failed', 'cancelled');

ALTER TABLE post_data RENAME trouble TO unavailable_reason;
ALTER TABLE post_data RENAME reported TO reported_reason;
COMMENT ON COLUMN post_data.reported_reason IS 'The last unavailable_reason that operators were notified of.';

-- Nothing has read these two columns since the table copies exists.
DROP INDEX post_data_by_disk;
ALTER TABLE post_data DROP sampled_at, DROP moving_to;
CREATE INDEX post_data_by_disk ON post_data (disk);
