-- name: compare_atxs
SELECT id, publish_epoch, node_id, effective_units, weight, base_height, tick_count, sequence,
	vrf_nonce, coinbase, commitment, marriage_atx, validity, version, received
FROM activation.atxs
WHERE id = ANY($1::bytea[])

-- name: compare_ballots
SELECT id, layer, atx, blob FROM consensus.ballots WHERE id = ANY($1::bytea[])

-- name: compare_beacons
SELECT epoch, beacon FROM consensus.beacons

-- name: compare_blocks
SELECT b.id, b.layer, v.valid
FROM state.blocks b LEFT JOIN consensus.block_validity v ON v.block = b.id
WHERE b.layer BETWEEN $1 AND $2

-- name: compare_certificates
SELECT layer, block, blob IS NOT NULL, valid FROM consensus.certificates WHERE layer BETWEEN $1 AND $2

-- name: compare_layers
SELECT layer, c.weak_coin, coalesce(c.processed, false), c.aggregated_hash, s.applied_block, s.state_root
FROM consensus.layers c FULL JOIN state.layers s USING (layer)
WHERE layer BETWEEN $1 AND $2

-- name: compare_malicious
SELECT node_id FROM activation.malicious

-- name: compare_marriages
SELECT node_id, atx FROM activation.marriages

-- name: compare_pending
SELECT t.id, t.header, r.id IS NOT NULL
FROM state.transactions t LEFT JOIN state.results r ON r.id = t.id
WHERE t.id = ANY($1::bytea[])

-- name: compare_poets
SELECT ref, service_id, round_id FROM activation.poet_proofs WHERE ref = ANY($1::bytea[])

-- name: compare_results
SELECT id, layer, block, header, result FROM state.results WHERE layer BETWEEN $1 AND $2
