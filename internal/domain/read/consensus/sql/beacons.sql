-- name: beacon
SELECT beacon FROM consensus.beacons WHERE epoch = $1

-- name: has_ballots
SELECT coalesce(max(layer) >= $1, false) FROM consensus.ballots WHERE layer <= $2
