ALTER TABLE genesis ADD COLUMN rules text NOT NULL DEFAULT '';
COMMENT ON COLUMN genesis.rules IS 'The pinned and scheduled settings of the last start; empty if they are not known.';
