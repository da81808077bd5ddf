-- The names of objects and columns are the same as in tables.go.

-- name: compare_accounts
SELECT format('account %s of layer %s', encode(address, 'hex'), layer) AS object, balance, next_nonce, template, state
FROM state.accounts
WHERE layer BETWEEN $1 AND $2

-- name: compare_atxs
SELECT 'atx ' || encode(id, 'hex') AS object, publish_epoch, node_id, effective_units AS effective_num_units, weight,
	base_height AS base_tick_height, tick_count, sequence, vrf_nonce, coinbase, commitment AS commitment_atx,
	marriage_atx, validity = $2 AS invalid, version, received
FROM activation.atxs
WHERE id = ANY($1::bytea[])

-- name: compare_ballots
SELECT 'ballot ' || encode(id, 'hex') AS object, layer, atx, blob,
	(SELECT node_id FROM activation.atxs a WHERE a.id = b.atx)
FROM consensus.ballots b
WHERE id = ANY($1::bytea[])

-- name: compare_beacons
SELECT 'beacon of epoch ' || epoch AS object, beacon
FROM consensus.beacons

-- name: compare_blocks
SELECT 'block ' || encode(b.id, 'hex') AS object, b.layer, v.valid AS validity
FROM state.blocks b
LEFT JOIN consensus.block_validity v ON v.block = b.id
WHERE b.layer BETWEEN $1 AND $2

-- name: compare_certificates
SELECT format('certificate of block %s in layer %s', encode(block, 'hex'), layer) AS object,
	blob IS NOT NULL AS certified, valid
FROM consensus.certificates
WHERE layer BETWEEN $1 AND $2

-- name: compare_layers
SELECT 'layer ' || layer AS object, weak_coin, processed, c.aggregated_hash, s.applied_block, state_root AS state_hash
FROM consensus.layers c
FULL JOIN state.layers s USING (layer)
WHERE layer BETWEEN $1 AND $2

-- name: compare_malicious
SELECT 'identity ' || encode(node_id, 'hex') AS object
FROM activation.malicious

-- name: compare_marriages
SELECT 'marriage of ' || encode(node_id, 'hex') AS object, atx AS marriage_atx
FROM activation.marriages

-- name: compare_pending
SELECT 'transaction ' || encode(t.id, 'hex') AS object, t.header, r.id IS NOT NULL AS applied
FROM state.transactions t
LEFT JOIN state.results r ON r.id = t.id
WHERE t.id = ANY($1::bytea[])

-- name: compare_poets
SELECT 'poet proof ' || encode(ref, 'hex') AS object, service_id, round_id
FROM activation.poet_proofs
WHERE ref = ANY($1::bytea[])

-- name: compare_results
SELECT 'transaction ' || encode(id, 'hex') AS object, layer, block, header, result
FROM state.results
WHERE layer BETWEEN $1 AND $2

-- name: compare_rewards
SELECT format('reward of %s for layer %s', encode(node_id, 'hex'), layer) AS object,
	coinbase, total_reward, layer_reward
FROM state.rewards
WHERE layer BETWEEN $1 AND $2
