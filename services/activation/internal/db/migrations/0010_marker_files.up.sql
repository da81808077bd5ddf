-- A database and a directory of keys that went back together still fit together. So the
-- database knows the marker file itself, which no copy and no restore brings back.

ALTER TABLE key_directories ADD COLUMN markers text[];
COMMENT ON COLUMN key_directories.markers IS 'Files that the marker file was, or is about to become, the newest first.';
