ALTER TABLE tasks ALTER COLUMN kind TYPE text;
DROP TYPE task_kind;
COMMENT ON COLUMN tasks.kind IS 'A contract.TaskKind.';

-- These were numbers, and are now names. Each worker reports them again within seconds.
UPDATE workers SET report = report - 'idle';
