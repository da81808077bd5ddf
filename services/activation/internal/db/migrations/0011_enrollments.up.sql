CREATE TABLE enrollments (
	name  text  PRIMARY KEY,
	entry jsonb NOT NULL
);
COMMENT ON TABLE enrollments IS 'The list of storage workers, through which replicas merge the lists in their files.';
COMMENT ON COLUMN enrollments.entry IS 'The version, the hash of a token, and the fingerprint of a key. It has no secret.';
