-- name: beacons
SELECT epoch, beacon FROM beacons ORDER BY epoch

-- name: insert_beacon
INSERT INTO beacons (epoch, beacon)
VALUES ($1, $2)
ON CONFLICT (epoch) DO NOTHING

-- name: replace_beacon
INSERT INTO beacons (epoch, beacon)
VALUES ($1, $2)
ON CONFLICT (epoch) DO UPDATE SET beacon = excluded.beacon
