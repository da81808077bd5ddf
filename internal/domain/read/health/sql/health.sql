-- name: signs
SELECT
	(SELECT max(expires_at) FROM consensus.lease) AS consensus,
	(SELECT max(expires_at) FROM state.lease) AS state,
	(SELECT max(expires_at) FROM poet.lease) AS poet,
	(SELECT max(expires_at) FROM activation.members) AS activation,
	(SELECT max(seen) FROM activation.workers) AS worker,
	EXISTS (SELECT FROM consensus.beacons WHERE epoch = $1) AS beacon,
	clock.now() AS now
