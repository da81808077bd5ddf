ALTER TABLE steps ADD COLUMN remote boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN steps.remote IS 'Without data the identity waits for its post-service; otherwise post-workers initialize it.';

CREATE TABLE settings (
	name       text PRIMARY KEY,
	-- JSON, as in requests.
	value      text NOT NULL,
	configured text NOT NULL,
	since      timestamptz NOT NULL DEFAULT clock_timestamp()
);
COMMENT ON TABLE settings IS 'What operators set over the API; it goes before the configuration.';
COMMENT ON COLUMN settings.configured IS 'What the configuration said then: if it says something else since, that is newer.';
