-- Eight racks of mainnet in the cycle gap of epoch 30, with {rack} identities each, and at most 1,250. {layer} is the
-- current layer, {epochs} the length of their history, {rewards} the number of rewards of each before that epoch.
-- Heartbeats are in the future, so that the rows stay valid for any length of a test.
CREATE TEMP TABLE farm AS
SELECT n, sha256(int4send(n)) AS id, format('rack%s-%s.key', n / 1250 + 1, to_char(n % 1250 + 1, 'FM0000')) AS name,
	'rack' || n / 1250 + 1 AS rack, 4 * (1 + n % 7 % 4) AS units,
	'\x00000000'::bytea || substr(sha256(int4send(-(n / 4000))), 1, 20) AS coinbase,
	CASE WHEN n % 1250 IN (3, 8) THEN 'initializing' WHEN n % 9 IN (1, 5) THEN 'proving' ELSE 'waiting_for_window' END AS step
FROM generate_series(0, 9999) AS n
WHERE n % 1250 < {rack};
CREATE TEMP TABLE active AS SELECT * FROM farm WHERE step <> 'initializing';

INSERT INTO consensus.lease_holders VALUES ('consensus', now() + '1 day');
INSERT INTO consensus.lease VALUES ('leader', 1, 'consensus');
INSERT INTO state.lease_holders VALUES ('state', now() + '1 day');
INSERT INTO state.lease VALUES ('writer', 1, 'state');
INSERT INTO activation.lease_holders VALUES ('activation', now() + '1 day');
INSERT INTO activation.lease SELECT 'identity/' || encode(id, 'hex'), 1, 'activation' FROM farm;
INSERT INTO activation.members SELECT 'activation', string_agg(id, ''), 'activation' FROM farm;
INSERT INTO activation.backups (instance, succeeded, ended_at, expires_at, file, identities, error)
SELECT 'activation', true, now(), now() + '1 day', 'backup.age', array_agg(id), '' FROM farm;

INSERT INTO activation.step_history
SELECT id, e, s.step, now() - (30 - e) * interval '14 days' - s.ago::interval,
	CASE WHEN n = 1 AND e = 29 AND s.step = 'registering' THEN 'register with poet.example: connection refused' ELSE '' END
FROM active, generate_series(27, 30) AS e,
	(VALUES ('waiting_for_window', '337 h'), ('registering', '329 h'), ('waiting_for_poet', '328 h 58 min'), ('proving', '4 h'), ('published', '1 h')) AS s (step, ago)
WHERE (n < 10 OR {epochs} > 2) AND NOT (e = 30 AND s.step = 'published' AND active.step = 'proving')
UNION ALL SELECT id, 0, s.step, now() - s.ago::interval, '' FROM active, (VALUES ('initializing', '400 days'), ('initial_proof', '398 days')) AS s (step, ago) WHERE n < 10;
INSERT INTO activation.steps (node_id, name, step, publish_epoch, since)
SELECT id, name, step, CASE step WHEN 'initializing' THEN 0 WHEN 'proving' THEN 30 ELSE 31 END, now() - interval '4 h' FROM farm;

INSERT INTO activation.disks (name, place, worker, capacity, status)
SELECT DISTINCT rack, rack || ':/srv/post', 'worker-' || rack, 4e15, '{"path": "/srv/post", "size": 4000000000000000}'::jsonb FROM farm;
INSERT INTO activation.post_data (node_id, disk, commitment, units, labels_per_unit, nonce, complete)
SELECT id, rack, sha256('commitment'), units, 1::bigint << 32, 1, step <> 'initializing' FROM farm;
INSERT INTO activation.workers
SELECT 'worker-' || rack, jsonb_build_object('name', 'worker-' || rack, 'place', rack,
	'devices', ARRAY['[GPU] AMD/gfx1100', '[CPU] 48 of 64 cores'], 'temperatures', jsonb_build_object('CPU 0', 55 + n % 11, 'GPU 0', 66 + n % 13)), now() + '1 day'
FROM farm WHERE n % 1250 = 0;
INSERT INTO activation.tasks (kind, node_id, key, input, deadline)
SELECT CASE step WHEN 'proving' THEN 'PostProve' ELSE 'PostInit' END, id, '', '', CASE step WHEN 'proving' THEN now() + '4 days' ELSE 'infinity' END
FROM farm WHERE step <> 'waiting_for_window' ORDER BY n;
UPDATE activation.tasks SET state = 'running', worker = 'worker-' || rack, heartbeat = now() + '1 day', advanced_at = now() + '1 day',
	total = farm.units::bigint << CASE kind WHEN 'PostInit' THEN 32 ELSE 36 END,
	done = (farm.units::bigint << CASE kind WHEN 'PostInit' THEN 32 ELSE 36 END) / 17 * (3 + n % 13), measured_done = 1
FROM farm WHERE node_id = farm.id AND n % 1250 < 14;
UPDATE activation.tasks SET measured_at = heartbeat - done / CASE kind WHEN 'PostInit' THEN 2.1e5 + id ELSE 2e10 END * interval '1 s' WHERE state = 'running';
-- The running proofs of a disk share its speed.
UPDATE activation.tasks
SET measured_at = heartbeat - (heartbeat - measured_at) * sharing.proofs
FROM (SELECT worker, count(*) AS proofs FROM activation.tasks WHERE state = 'running' AND kind = 'PostProve' GROUP BY worker) AS sharing
WHERE tasks.worker = sharing.worker AND kind = 'PostProve';
INSERT INTO activation.tasks (kind, node_id, key, input, state, result, taken_at, ended_at)
SELECT 'PostProve', id, 'last', '', 'completed', '', now() - n % 1250 * interval '1 min' - units * (1.5 + n / 1250 % 3 * 0.3) * interval '1 s', now() - n % 1250 * interval '1 min'
FROM active WHERE n % 1250 > 0 AND step <> 'proving';
INSERT INTO activation.proof_costs (node_id, ended_at, disk, bytes, nonces, passes, solving, reading, read_rate, hash_rate, scan_rate, remote_hash_rate, cores)
SELECT id, now() - interval '1 day' * 14 * k, rack, units * 57e9, 128, 1, units * 1500, units * 2850, 2e10, 500, 4e9, 0, 48
FROM active, generate_series(1, {epochs}) AS k
UNION ALL SELECT id, now() - interval '9 h', rack, 0, 0, 0, 0, 0, 2e10, 500, 4e9, 0, 48 FROM farm WHERE n % 1250 = 0;

INSERT INTO activation.atxs (seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count, sequence, vrf_nonce, effective_units, received, validity, version)
SELECT e * 10000 + n, sha256(id || int4send(e)), e, id, coinbase, units * (9400 + e), 9400 * e, 9400 + e, e, 1, units,
	extract(epoch FROM now() - (30 - e) * interval '14 days') * 1e9, 1, 1
FROM active, generate_series(31 - {epochs}, 30) AS e WHERE e < 30 OR step <> 'proving';
-- The rest of the network has 21.2 million units, at which a unit earns about 0.088 SMH of an epoch's subsidy. That is
-- what the rewards below pay. Without these units, the farm would be expected to earn the whole subsidy.
UPDATE activation.atx_epochs
SET units = units + 21200000,
	weight = weight + 21200000::numeric * (9400 + publish_epoch)
WHERE publish_epoch > 30 - {epochs};
INSERT INTO activation.poet_rounds (publish_epoch, poet, ticks)
SELECT epoch, 'https://poet.example', 9400 + epoch
FROM generate_series(29, 30) AS epoch;
INSERT INTO activation.signing_records (node_id, state, reason, since, marks)
SELECT id, 'active', 'guarded', 1, string_agg(substr(int2send(kind::smallint), 2) || int4send({layer} - 211 - n::int % 200) || int4send(0) || sha256(id || int4send(kind)), '' ORDER BY kind)
FROM active, generate_series(2, 5) AS kind GROUP BY id;

-- An identity has one eligibility for every four units, and the first identity has its own in the current layer.
-- The first eight bytes of a proof, in little endian, select its layer.
CREATE TEMP TABLE slots AS SELECT id, sha256(id || int4send(29)) AS atx, ({layer} + n * 37 + k * 1009) % 4032 AS at
FROM active, generate_series(0, units / 4 - 1) AS k;
INSERT INTO consensus.schedules
SELECT 30, id, atx, 'beac', string_agg(set_byte(set_byte(decode(repeat('00', 80), 'hex'), 0, at % 256), 1, at / 256), '') FROM slots GROUP BY id, atx;
INSERT INTO consensus.ballots
SELECT 30 * 4032 + at, substr(sha256(id || int4send(at)), 1, 20), atx, false, '' FROM slots WHERE 30 * 4032 + at <= {layer} + 3;
INSERT INTO consensus.beacons VALUES (30, 'beac');
INSERT INTO consensus.layers (layer, processed) SELECT l, true FROM generate_series({layer} - 100, {layer}) AS l;
INSERT INTO state.layers (layer, applied_block, state_root) SELECT l, substr(sha256(int4send(l)), 1, 20), sha256(int8send(l)) FROM generate_series({layer} - 100, {layer}) AS l;
-- In earlier epochs, each identity had a reward every 960 layers. The amounts vary, so that the chart is not flat.
INSERT INTO state.rewards (node_id, layer, coinbase, total_reward, layer_reward)
SELECT id, layer, coinbase, amount, amount
FROM active, generate_series(0, {rewards} - 1) AS k,
	LATERAL (SELECT 30 * 4032 - 1 - k * 960 - n * 37 % 960 AS layer) AS earlier,
	LATERAL (SELECT units::bigint * (21000000 - k * 90000 + k * k * 7919 % 3000000) AS amount) AS paid
ORDER BY layer;
-- In the current epoch, each past eligibility has earned the worth of its four units.
INSERT INTO state.rewards (node_id, layer, coinbase, total_reward, layer_reward)
SELECT id, 30 * 4032 + at, coinbase, 4 * 88000000, 4 * 88000000
FROM slots JOIN active USING (id)
WHERE 30 * 4032 + at <= {layer}
ORDER BY at;
INSERT INTO state.accounts SELECT coinbase, {layer}, sum(total_reward), 0, NULL, '' FROM state.rewards WHERE layer > 1000 GROUP BY coinbase;

-- The only transaction of an account of the seed is pending again.
CREATE TEMP TABLE single AS SELECT principal FROM state.transactions WHERE principal IS NOT NULL GROUP BY 1 HAVING count(*) = 1;
INSERT INTO state.waiting SELECT id, principal FROM state.transactions JOIN single USING (principal) ON CONFLICT DO NOTHING;
DELETE FROM state.results WHERE id IN (SELECT id FROM state.transactions JOIN single USING (principal));
UPDATE state.accounts SET next_nonce = 0 WHERE address IN (TABLE single);
UPDATE state.transactions SET received = extract(epoch FROM now() - ({layer} - 9) * interval '5 min') * 1e9;
