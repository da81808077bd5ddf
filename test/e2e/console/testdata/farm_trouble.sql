-- After farm.sql: a worker has become slow, another is lost, and the data of an identity is missing.
UPDATE activation.tasks SET measured_at = heartbeat - (heartbeat - measured_at) * 14 WHERE worker = 'worker-rack3' AND kind = 'PostProve';
UPDATE activation.proof_costs SET read_rate = read_rate / 14 WHERE disk = 'rack3';
INSERT INTO activation.workers VALUES ('worker-spare', '{"name": "worker-spare", "place": "spare", "devices": ["[CPU] 12 of 16 cores"]}', now() - interval '25 min');
UPDATE activation.post_data SET complete = false, unavailable_reason = 'its PoST data is missing on its disk' WHERE node_id = sha256(int4send(6));
