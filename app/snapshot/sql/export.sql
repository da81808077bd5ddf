-- All that a snapshot contains. No table about local identities may appear here.

-- name: prepare_export
-- The large tables are read in the order of an index, because sorting them would need as much disk space again.
SET LOCAL enable_sort = off;
SET LOCAL jit = off;
SET LOCAL statement_timeout = 0;
SET LOCAL idle_in_transaction_session_timeout = 0

-- name: counts
SELECT 'poet_proofs', count(*) FROM activation.poet_proofs
UNION ALL SELECT 'atxs', coalesce(sum(atxs), 0)::bigint FROM activation.atx_total
UNION ALL SELECT 'identities', count(*) FROM activation.malicious
UNION ALL SELECT 'marriages', count(*) FROM activation.marriages
UNION ALL SELECT 'activesets', count(*) FROM consensus.activesets WHERE peer IS NULL
UNION ALL SELECT 'ballots', count(*) FROM consensus.ballots
UNION ALL SELECT 'certificates', count(*) FROM consensus.certificates
UNION ALL SELECT 'beacons', count(*) FROM consensus.beacons
UNION ALL SELECT 'layers', count(*) FROM consensus.layers FULL JOIN state.layers USING (layer)
	WHERE layer >= (SELECT restored - 1 FROM state.genesis)
UNION ALL SELECT 'blocks', count(*) FROM state.blocks
UNION ALL SELECT 'transactions', count(*) FROM state.transactions
UNION ALL SELECT 'accounts', count(*) FROM state.accounts
UNION ALL SELECT 'rewards', count(*) FROM state.rewards

-- name: export_poet_proofs
SELECT ref, service_id, round_id, blob
FROM activation.poet_proofs
ORDER BY ref

-- name: export_atxs
SELECT id, publish_epoch, node_id, received, effective_units, weight, base_height, tick_count, sequence, vrf_nonce,
	coinbase, commitment, validity, marriage_atx, version,
	(SELECT blob FROM activation.atx_blobs b WHERE b.seq = a.seq) AS blob, units, previous,
	CASE WHEN units IS NULL THEN (
		SELECT string_agg(p.node_id || coalesce(p.previous, decode(repeat('00', 32), 'hex'))
			|| int8send(p.prev_index) || int8send(p.units), '' ORDER BY p.place)
		FROM activation.merged_posts p WHERE p.atx = a.id
	) END AS merged_posts
FROM activation.atxs a
ORDER BY publish_epoch, seq

-- name: export_identities
SELECT node_id, received, proof
FROM activation.malicious
ORDER BY seq

-- name: export_marriages
SELECT node_id, atx, marriage_id, place, target, signature,
	EXISTS (SELECT FROM activation.malfeasance_v2 v WHERE v.node_id = m.node_id AND v.marriage_id IS NOT NULL)
		AS malicious
FROM activation.marriages m
ORDER BY seq

-- name: export_activesets
SELECT id, epoch, size
FROM consensus.activesets
WHERE peer IS NULL
ORDER BY epoch, id

-- name: export_ballots
SELECT id, layer, atx, blob
FROM consensus.ballots
ORDER BY layer

-- name: export_certificates
SELECT layer, block, blob, valid
FROM consensus.certificates
ORDER BY layer, block

-- name: export_beacons
SELECT epoch, beacon
FROM consensus.beacons
ORDER BY epoch

-- name: export_layers
-- A standalone network keeps the layers before a restart, but they are no part of its chain of hashes.
SELECT layer, c.weak_coin, coalesce(c.processed, false) AS processed, s.applied_block, s.state_root, c.aggregated_hash
FROM consensus.layers c
FULL JOIN state.layers s USING (layer)
WHERE layer >= (SELECT restored - 1 FROM state.genesis)
ORDER BY layer

-- name: export_blocks
SELECT id, layer, (SELECT valid FROM consensus.block_validity WHERE block = b.id), blob
FROM state.blocks b
ORDER BY layer

-- name: export_transactions
SELECT t.id, r.layer, r.block, coalesce(r.header, t.header) AS header, r.result, t.raw, t.received
FROM state.transactions t
LEFT JOIN state.results r USING (id)
ORDER BY r.layer NULLS FIRST

-- name: export_accounts
SELECT address, balance, next_nonce, layer, template, state
FROM state.accounts
ORDER BY layer

-- name: export_rewards
SELECT node_id, coinbase, layer, total_reward, layer_reward
FROM state.rewards
ORDER BY layer

-- name: history_size
SELECT coalesce(sum(pg_total_relation_size(c.oid)), 0)::bigint
FROM pg_class c
JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE n.nspname IN ('activation', 'consensus', 'state') AND c.relkind = 'r'
