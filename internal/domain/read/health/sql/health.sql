-- name: signs
SELECT (SELECT max(expires_at) FROM consensus.lease), (SELECT max(expires_at) FROM state.lease), (SELECT max(expires_at) FROM poet.lease),
	(SELECT max(expires_at) FROM activation.members), (SELECT max(seen) FROM activation.workers),
	EXISTS (SELECT FROM consensus.beacons WHERE epoch = $1), clock.now()
