CREATE TABLE running_actions (
	action bigint PRIMARY KEY,
	goal   bytea NOT NULL
);
COMMENT ON TABLE running_actions IS 'The actions of the audit whose work has started, until their final result is stored.';
COMMENT ON COLUMN running_actions.goal IS 'An ActionGoal of the bus.';
