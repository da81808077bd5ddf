-- name: ballot_blobs
SELECT id, octet_length(blob), substring(blob FROM $2 FOR $3)
FROM consensus.ballots
WHERE id = ANY ($1::bytea[])

-- name: layer_ballots
SELECT id
FROM consensus.ballots
WHERE layer = $1
ORDER BY row_number() OVER (PARTITION BY atx) -- an identity that equivocates must not fill the list
LIMIT $2

-- name: schedules
SELECT s.node_id AS node, s.proofs,
	ARRAY(SELECT layer FROM consensus.ballots WHERE substr(atx, 1, 7) = substr(s.atx, 1, 7) AND atx = s.atx) AS ballots,
	ARRAY(
		SELECT layer::bigint FROM state.rewards
		WHERE substr(node_id, 1, 3) = substr(s.node_id, 1, 3) AND node_id = s.node_id
			AND layer BETWEEN $3::bigint AND $4::bigint
	) AS rewards,
	(SELECT received FROM activation.malicious WHERE node_id = s.node_id) AS malicious
FROM consensus.schedules AS s
WHERE s.epoch = $1 AND s.node_id BETWEEN coalesce($2::bytea, '') AND coalesce($2, decode(repeat('ff', 32), 'hex'))

-- name: proposal_blobs
SELECT id, octet_length(blob), substring(blob FROM $2 FOR $3)
FROM consensus.proposals
WHERE id = ANY ($1::bytea[])

-- name: pruned
SELECT EXISTS (SELECT FROM consensus.network WHERE retained > $1)
