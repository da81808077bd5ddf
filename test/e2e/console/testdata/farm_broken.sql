-- After farm.sql: many things are broken at once, and names and errors are as long as they get. {name} is a name
-- without a space or a hyphen, and {error} is a chain of errors.

-- The first rack has an identity with a long name, identities without data, and identities whose PoET is dead.
UPDATE activation.steps SET name = 'rack1-0001{name}.key' WHERE name = 'rack1-0001.key';
UPDATE activation.steps SET step = 'waiting_for_poet' WHERE name IN ('rack1-0007.key', 'rack1-0008.key');
UPDATE activation.post_data SET complete = false, unavailable_reason = '{error}', dir = '/srv/{name}/{name}'
WHERE node_id IN (SELECT id FROM farm WHERE n IN (0, 6));
UPDATE activation.steps SET step = 'registering', message = 'register with https://{name}.example: {error}'
WHERE name IN ('rack1-0003.key', 'rack1-0005.key');
UPDATE activation.step_history SET failure = '{error}' WHERE node_id = sha256(int4send(0)) AND step = 'proving';
INSERT INTO activation.poet_rounds (publish_epoch, poet, ticks) VALUES (29, 'https://{name}.example', 9000);

-- One identity is halted, the guard has refused a signature of another one, and a check has failed.
UPDATE activation.signing_records SET state = 'halted', reason = 'other_signer' WHERE node_id = sha256(int4send(9));
INSERT INTO activation.audit (node_id, event, kind, major, minor, hash, detail)
VALUES (sha256(int4send(0)), 'refused', 2, 123744, 0, sha256(''), '{error}');
INSERT INTO activation.tasks (kind, node_id, key, input, state, error, ended_at)
SELECT 'PostCheck', id, 'check', '', 'failed', '{error}', now() FROM farm WHERE n IN (0, 11);

-- The disk of the second rack is gone.
UPDATE activation.disks
SET place = 'rack2:/srv/{name}', status = status || jsonb_build_object('error', '{error}', 'drives',
	jsonb_build_array(jsonb_build_object('name', 'sdb', 'model', '{name}', 'serial', 'ZL2')))
WHERE name = 'rack2';
UPDATE activation.post_data SET complete = false, unavailable_reason = 'its disk is not available' WHERE disk = 'rack2';

-- The third rack is slow, and is being drained. The worker of the fourth rack is lost.
UPDATE activation.proof_costs SET read_rate = read_rate / 2000 WHERE disk = 'rack3';
UPDATE activation.tasks SET measured_at = heartbeat - (heartbeat - measured_at) * 2000
WHERE worker = 'worker-rack3' AND kind = 'PostProve';
INSERT INTO activation.drains (disk, units) VALUES ('rack3', 400);
UPDATE activation.workers SET seen = now() - interval '25 min' WHERE name = 'worker-rack4';
UPDATE activation.disks SET seen = now() - interval '25 min' WHERE name = 'rack4';
UPDATE activation.tasks SET heartbeat = now() - interval '25 min', created_at = now() - interval '4 h'
WHERE worker = 'worker-rack4';

-- The fifth rack has a worker with long names, and data without a key.
INSERT INTO activation.workers
VALUES ('{name}', jsonb_build_object('name', '{name}', 'place', '{name}', 'devices', ARRAY['[GPU] {name}'],
	'temperatures', jsonb_build_object('{name}', 97)), now() + '1 day');
UPDATE activation.tasks SET worker = '{name}' WHERE worker = 'worker-rack5';
UPDATE activation.disks SET status = status || '{"warning": "{error}"}' WHERE name = 'rack5';
INSERT INTO activation.copies (disk, place, dir, node_id, commitment, units, complete, bytes, extent, flaw)
VALUES ('rack5', 'rack5:/srv/post', '/srv/post/{name}', sha256('stranger'), sha256(''), 4, true, 1e9, 1e9, '{error}');

-- The first two racks have got no rewards in this epoch, and one identity has missed its last ATX.
DELETE FROM state.rewards WHERE layer >= 30 * 4032 AND node_id IN (SELECT id FROM farm WHERE rack IN ('rack1', 'rack2'));
DELETE FROM consensus.ballots WHERE layer % 2 = 0;
INSERT INTO state.layers (layer, applied_block, state_root)
SELECT layer, substr(sha256(int4send(layer::int)), 1, 20), sha256('') FROM consensus.ballots WHERE layer < 123744
ON CONFLICT DO NOTHING;
UPDATE activation.steps SET step = 'waiting_for_window', publish_epoch = 32 WHERE name = 'rack1-0006.key';

-- A service is down, and an action has failed.
UPDATE state.lease_holders SET expires_at = now() - interval '3 min';
WITH action AS (
	INSERT INTO activation.audit (event, detail)
	VALUES ('action', '{"actor": "{name}@example.org (console, 127.0.0.1)", "description": "Drain disk {name}"}')
	RETURNING id
)
INSERT INTO activation.audit (event, major, detail) SELECT 'action_result', id, '{"error": "{error}"}' FROM action;
