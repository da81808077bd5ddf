-- name: placements
SELECT task, disk, place, units, obstacle FROM placements

-- name: store_placements
WITH ended AS (
	DELETE FROM placements WHERE task = ANY (@ended::bigint[])
)
INSERT INTO placements (task, disk, place, units, obstacle)
SELECT * FROM unnest(@tasks::bigint[], @disks::text[], @places::text[], @units::bigint[], @obstacles::text[])
ON CONFLICT (task) DO UPDATE
SET disk = excluded.disk, place = excluded.place, units = excluded.units, obstacle = excluded.obstacle
