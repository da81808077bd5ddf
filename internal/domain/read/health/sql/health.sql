-- name: signs
SELECT
	(SELECT max(coalesce(released_at, expires_at)) FROM consensus.lease JOIN consensus.lease_holders USING (holder)) AS consensus,
	(SELECT max(coalesce(released_at, expires_at)) FROM state.lease JOIN state.lease_holders USING (holder)) AS state,
	(SELECT max(coalesce(released_at, expires_at)) FROM poet.lease JOIN poet.lease_holders USING (holder)) AS poet,
	(SELECT max(expires_at) FROM activation.members JOIN activation.lease_holders USING (holder)) AS activation,
	(SELECT max(seen) FROM activation.workers) AS worker,
	EXISTS (SELECT FROM consensus.beacons WHERE epoch = $1) AS beacon,
	clock.now() AS now
