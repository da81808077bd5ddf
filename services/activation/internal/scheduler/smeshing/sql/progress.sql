-- name: last_atx
SELECT $1::bytea AS node_id, id, publish_epoch, base_height, tick_count, sequence, vrf_nonce
FROM atxs_of($1)
ORDER BY publish_epoch DESC, received DESC
LIMIT 1

-- name: insert_challenge
INSERT INTO challenges (node_id, publish_epoch, sequence, previous, positioning, commitment, nonce, indices, pow,
	withheld)
VALUES (@node_id, @publish_epoch, @sequence, @previous, @positioning, @commitment, @nonce, @indices, @pow, @withheld)
ON CONFLICT (node_id) DO NOTHING

-- name: complete_initialization
UPDATE initializations SET complete = true WHERE node_id = $1

-- name: resize_initialization
UPDATE initializations SET units = $2, complete = false WHERE node_id = $1

-- name: insert_initialization
INSERT INTO initializations (node_id, commitment, units) VALUES ($1, $2, $3)

-- name: initialization
SELECT commitment, units, complete FROM initializations WHERE node_id = $1

-- name: commitment
SELECT commitment
FROM atxs_of($1)
WHERE commitment IS NOT NULL
ORDER BY publish_epoch DESC, seq DESC
LIMIT 1

-- name: insert_initial_post
INSERT INTO initial_posts (node_id, nonce, indices, pow, challenge, units, commitment, vrf_nonce)
VALUES (@node_id, @nonce, @indices, @pow, @challenge, @units, @commitment, @vrf_nonce)
ON CONFLICT (node_id) DO NOTHING

-- name: data_history
-- Selects the evidence that an identity has had PoST data. There is one row, even for an unknown identity.
-- The signing record of a generated key has the time $2 until its reason changes.
SELECT coalesce(d.unavailable_reason, '') AS unavailable_reason,
	coalesce(d.reinitialize, false) AS reinitialize,
	coalesce(d.finished, false) OR EXISTS (SELECT FROM initializations WHERE node_id = $1 AND complete) AS was_complete,
	EXISTS (SELECT FROM initial_posts WHERE node_id = $1) OR (SELECT true FROM atxs_of($1) ORDER BY publish_epoch LIMIT 1) IS TRUE AS was_proved,
	EXISTS (SELECT FROM awaited_atxs WHERE node_id = $1) AS awaits_atx,
	d.commitment IS NOT NULL OR EXISTS (SELECT FROM initializations WHERE node_id = $1) AS has_begun,
	EXISTS (SELECT FROM signing_records WHERE node_id = $1 AND since = $2) AS generated_here,
	EXISTS (SELECT FROM identity_options WHERE node_id = $1 AND units > 0) AS has_units
FROM (SELECT) AS one
LEFT JOIN post_data AS d ON d.node_id = $1

-- name: challenge
SELECT publish_epoch, sequence, previous, positioning, commitment, nonce, indices, pow,
	poet_ref, member_nodes, member_index, withheld
FROM challenges
WHERE node_id = $1

-- name: initial_post
SELECT nonce, indices, pow, challenge, units, commitment, vrf_nonce FROM initial_posts WHERE node_id = $1

-- name: registrations
SELECT poet, poet_key, round, challenge, round_end FROM registrations WHERE node_id = $1 ORDER BY poet

-- name: nipost
SELECT nonce, indices, pow, labels_per_unit, units, vrf_nonce, coinbase FROM niposts WHERE node_id = $1

-- name: delete_initial_post
DELETE FROM initial_posts WHERE node_id = $1

-- name: delete_challenge
WITH deleted_registrations AS (DELETE FROM registrations WHERE node_id = $1),
	deleted_nipost AS (DELETE FROM niposts WHERE node_id = $1)
DELETE FROM challenges WHERE node_id = $1

-- name: insert_nipost
INSERT INTO niposts (node_id, nonce, indices, pow, labels_per_unit, units, vrf_nonce, coinbase)
VALUES (@node_id, @nonce, @indices, @pow, @labels_per_unit, @units, @vrf_nonce, @coinbase)

-- name: clear_withheld
UPDATE challenges SET withheld = NULL WHERE node_id = $1

-- name: set_last_challenge
UPDATE identity_schedules SET last_challenge = $2 WHERE node_id = $1
