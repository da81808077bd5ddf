SELECT s.node_id, s.proofs, ARRAY(SELECT layer FROM consensus.ballots WHERE atx = s.atx)
FROM consensus.schedules AS s
WHERE s.epoch = $1 AND s.node_id BETWEEN coalesce($2::bytea, '') AND coalesce($2, decode(repeat('ff', 32), 'hex'))
