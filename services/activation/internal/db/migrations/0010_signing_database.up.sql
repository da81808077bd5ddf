CREATE TABLE signing_database (
	one   boolean PRIMARY KEY DEFAULT true CHECK (one),
	place text NOT NULL
);
COMMENT ON TABLE signing_database IS 'Where the signing records were written. A database that was restored or copied finds itself elsewhere.';
