ALTER TABLE identity_options ADD COLUMN coinbase_changed bigint NOT NULL DEFAULT 0;
COMMENT ON COLUMN identity_options.coinbase_changed IS 'Microseconds since 1970, but each change has a higher value than all before it. A file beside the keys has the same coinbases, and repairs this table.';
CREATE INDEX identity_options_coinbase_changed ON identity_options (coinbase_changed);

COMMENT ON COLUMN settings.value IS 'JSON, as in requests; null if the configuration has replaced the setting.';
