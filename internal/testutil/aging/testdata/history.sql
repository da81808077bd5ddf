-- The past of a node with one identity. Layers, epochs and places in feeds all run from 1 to 20,000, and the identity,
-- its account and the newest objects have the same id. So any statement finds recent rows with the same arguments.
CREATE VIEW past AS SELECT generate_series(1, 20000) AS n;
CREATE FUNCTION id(n integer) RETURNS bytea LANGUAGE sql IMMUTABLE RETURN sha256(int4send(n));
CREATE FUNCTION own() RETURNS bytea LANGUAGE sql IMMUTABLE RETURN id(20000);

-- That id has the wrong length for most columns.
DO $$
DECLARE
	c record;
BEGIN
	FOR c IN SELECT conrelid::regclass AS owner, conname FROM pg_constraint WHERE contype = 'c' AND conrelid <> 0 LOOP
		EXECUTE format('ALTER TABLE %s DROP CONSTRAINT %I', c.owner, c.conname);
	END LOOP;
END
$$;

INSERT INTO activation.atxs (
	seq, weight, base_height, tick_count, sequence, vrf_nonce, received, effective_units, units, publish_epoch, validity,
	version, id, node_id, coinbase, previous, commitment)
SELECT n, 1, n, 1, n, 0, n, 1, 1, n, 1, 1, id(n), own(), own(), id(n - 1), CASE n WHEN 1 THEN own() END FROM past;
INSERT INTO activation.atx_blobs SELECT n, id(n) FROM past;
UPDATE activation.atx_epochs SET pruned_seq = last_seq WHERE publish_epoch <= 10000;
INSERT INTO activation.merged_posts SELECT n, 0, 1, n, 1, id(n), own(), id(n - 1) FROM past;
INSERT INTO activation.poet_proofs SELECT id(n), 1, id(n), own(), int4send(n), id(n) FROM past;
INSERT INTO activation.poet_rounds SELECT n, 'poet', 1 FROM past;
INSERT INTO activation.step_history SELECT own(), n, 'published', '2000-01-01', '' FROM past;
INSERT INTO activation.interruptions SELECT own(), 'stopped', day, day, day FROM (SELECT date '2000-01-01' - n AS day FROM past) AS days;
INSERT INTO activation.steps (node_id, name, step) VALUES (own(), 'local.key', 'published');
INSERT INTO activation.tag_changes SELECT own(), 'key-' || n % 50, n, 'value' FROM past;
INSERT INTO activation.missed_atxs SELECT n, own(), 'stopped' FROM past;
INSERT INTO activation.missed_epochs VALUES (own(), 20000);
-- The events that are read lie behind many others.
INSERT INTO activation.audit (node_id, event, major, detail)
SELECT own(), event, n, '{}'
FROM unnest(ARRAY['action', 'action_result', 'refused', 'signed']) AS event, past
ORDER BY event, n;

INSERT INTO consensus.ballots SELECT n, id(n), id(n), true, id(n) FROM past;
INSERT INTO consensus.digests SELECT n, n, id(n) FROM past;
INSERT INTO consensus.certificates SELECT n, id(n), NULL, true FROM past;
INSERT INTO consensus.beacons SELECT n, int4send(n) FROM past;
INSERT INTO consensus.layers SELECT n, true, true, id(n) FROM past;
INSERT INTO consensus.block_validity SELECT id(n), n, true FROM past;
INSERT INTO consensus.schedules SELECT n, own(), id(n), '', '' FROM past;
INSERT INTO consensus.attempts SELECT n, 'in_time' FROM past;

INSERT INTO gossip.synced_epochs SELECT n, own() FROM past;
INSERT INTO gossip.witnessed_epochs SELECT n FROM past;

-- The later layers are empty, as after a long pause.
INSERT INTO state.layers (layer, applied_block, state_root)
SELECT n, CASE WHEN n < 10000 THEN id(n) ELSE decode(repeat('00', 20), 'hex') END, id(n) FROM past;
INSERT INTO state.blocks SELECT id(n), n, n, n, id(n) FROM past;
INSERT INTO state.block_transactions SELECT id(n), n, id(n) FROM past;
-- The last transactions still wait.
INSERT INTO state.results SELECT id(n), n, id(n), id(n), id(n), ARRAY[own()] FROM past;
INSERT INTO state.transactions SELECT id(n), id(n), n, false, id(n), own(), n FROM generate_series(1, 20010) AS n;
-- Each block also has a transaction of another account that had no effect.
INSERT INTO state.block_transactions SELECT sha256(id(n)), n, id(n) FROM past;
INSERT INTO state.transactions SELECT sha256(id(n)), id(n), n, false, id(n), id(n % 100), n FROM past;
UPDATE state.waiting SET in_block = true WHERE principal <> own();
INSERT INTO state.touches SELECT own(), n, id(n), true FROM past;
INSERT INTO state.accounts SELECT own(), n, n, n, NULL, '' FROM past;
INSERT INTO state.rewards SELECT 1, 1, n, own(), own() FROM past;
INSERT INTO state.list_counts (total, layer, list, key)
SELECT n * 4096, n, list, CASE WHEN list IN ('rewards', 'executed') THEN '' ELSE own() END
FROM past, unnest(ARRAY['rewards', 'paid', 'earned', 'executed', 'touched', 'sent']) AS list;
INSERT INTO state.contested_layers SELECT n, 2 FROM past;
INSERT INTO state.newest VALUES (own(), 20000);
UPDATE state.listed SET layer = 20000;
