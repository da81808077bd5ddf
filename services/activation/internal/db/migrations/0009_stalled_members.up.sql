ALTER TABLE members ADD COLUMN stalled boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN members.stalled IS 'Its identities try in vain to register, to fetch a PoET proof or to publish.';
