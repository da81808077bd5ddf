-- The last epoch of a stored ballot that names the set. It may be later than that of the set's ATXs.
ALTER TABLE activesets ADD COLUMN named bigint NOT NULL DEFAULT 0;
