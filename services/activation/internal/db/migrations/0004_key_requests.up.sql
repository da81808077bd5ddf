CREATE TABLE key_requests (
	recipient  bytea PRIMARY KEY,
	identities bytea NOT NULL,
	sealed     bytea,
	instance   text NOT NULL
);
COMMENT ON TABLE key_requests IS 'Keys that a replica of activation lacks. Only the process that asked can read the answer, so a backup has no keys.';
COMMENT ON COLUMN key_requests.recipient IS 'A public key whose private half is only in the memory of that process.';
COMMENT ON COLUMN key_requests.identities IS '32 bytes for each identity.';
