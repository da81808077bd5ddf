ALTER TABLE tasks ALTER COLUMN kind TYPE text;
DROP TYPE task_kind;
COMMENT ON COLUMN tasks.kind IS 'A contract.TaskKind.';
