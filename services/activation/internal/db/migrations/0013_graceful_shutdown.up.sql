ALTER TABLE members ADD COLUMN waits_until timestamptz NOT NULL DEFAULT '-infinity';
COMMENT ON COLUMN members.waits_until IS 'Until then the process takes no identities from those that do not wait.';
