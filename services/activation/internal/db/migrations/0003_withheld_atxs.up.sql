ALTER TABLE challenges ADD COLUMN withheld bytea;
COMMENT ON COLUMN challenges.withheld IS 'The previous ATX, while it is not published: the identity could not sign it before this registration closed.';
COMMENT ON COLUMN signing_records.stopped IS 'The identity signs nothing without an operator. A halted one still registers with PoETs.';
CREATE INDEX preserved_by_id ON preserved (id);
