-- After farm.sql: its identities move to {machines} servers with {disks} hard disks each, beside two GPU servers.
CREATE TEMP TABLE bays AS
SELECT n AS bay, 'server' || n / {disks} + 1 AS machine, 'd' || n % {disks} + 1 AS name,
	format('server%s:d%s', n / {disks} + 1, n % {disks} + 1) AS place
FROM generate_series(0, {machines} * {disks} - 1) AS n;

-- The identities that initialize come last, so that they share their disks. The last two disks stay empty.
CREATE TEMP TABLE homes AS
SELECT id, machine, place
FROM (SELECT id, ntile({machines} * {disks} - 2) OVER (ORDER BY step = 'initializing', n) - 1 AS bay FROM farm) AS spread
JOIN bays USING (bay);
ANALYZE homes;

DELETE FROM activation.disks;
INSERT INTO activation.disks (name, place, worker, capacity, status)
SELECT place, place, 'worker-' || machine, 14e12, jsonb_build_object('path', '/srv/' || name, 'size', 14e12::bigint, 'device', name,
	'drives', jsonb_build_array(jsonb_build_object('name', name, 'model', 'ST14000NM001G', 'serial', 'ZL' || 20000 + bay)))
FROM bays;

DELETE FROM activation.workers;
INSERT INTO activation.workers
SELECT 'worker-' || machine, jsonb_build_object('name', 'worker-' || machine, 'place', machine, 'devices', devices,
	'temperatures', jsonb_build_object('CPU 0', 58)), now() + '1 day'
FROM (
	SELECT machine, ARRAY['[CPU] 48 of 64 cores'] AS devices FROM bays
	UNION SELECT 'gpu' || n, array_fill('[GPU] AMD/gfx1100'::text, ARRAY[8]) FROM generate_series(1, 2) AS n
) AS machines;

UPDATE activation.post_data SET disk = homes.place FROM homes WHERE node_id = homes.id;
INSERT INTO activation.placements (task, disk, place, units, obstacle)
SELECT tasks.id, place, place, 0, '' FROM activation.tasks JOIN homes ON node_id = homes.id WHERE kind = 'PostInit';
UPDATE activation.proof_costs SET disk = homes.place, read_rate = 2.5e8 FROM homes WHERE node_id = homes.id;
UPDATE activation.tasks SET worker = 'worker-' || machine FROM homes WHERE node_id = homes.id AND state = 'running';
UPDATE activation.tasks SET measured_at = heartbeat - done / 2.5e8 * interval '1 s' WHERE state = 'running' AND kind = 'PostProve';

-- One disk is dead, one is slow, one was never measured, and one is being drained.
UPDATE activation.disks SET status = status || '{"error": "read /srv/d3: input/output error"}' WHERE name = 'server2:d3';
UPDATE activation.post_data SET complete = false, unavailable_reason = 'its disk is not available' WHERE disk = 'server2:d3';
-- No worker can take the proofs of the dead disk.
UPDATE activation.tasks SET state = 'waiting', worker = NULL, heartbeat = NULL, done = 0, measured_at = NULL, measured_done = 0
FROM homes WHERE node_id = homes.id AND place = 'server2:d3' AND state = 'running';
UPDATE activation.proof_costs SET read_rate = read_rate / 40 WHERE disk = 'server7:d2';
DELETE FROM activation.proof_costs WHERE disk = 'server9:d4';
INSERT INTO activation.drains (disk, units) VALUES ('server5:d4', 200);
ANALYZE;
