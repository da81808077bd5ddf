-- name: ballots_in_layer
SELECT blob FROM ballots WHERE layer = $1 ORDER BY id

-- name: ballots_of_slots
-- Ballots of given (layer, identity) pairs: a new one there is an equivocation.
SELECT DISTINCT b.id, b.hash, b.layer, b.node_id, b.signature
FROM unnest($1::bigint[], $2::bytea[]) AS w (layer, node_id)
JOIN ballots b ON b.layer = w.layer AND b.node_id = w.node_id

-- name: equivocations
-- Identities with more than one ballot in a layer, from a layer on.
SELECT b.id, b.hash, b.layer, b.node_id, b.signature
FROM ballots b
JOIN (
	SELECT layer, node_id FROM ballots WHERE layer >= $1 GROUP BY layer, node_id HAVING count(*) > 1
) d USING (layer, node_id)
ORDER BY b.layer, b.node_id, b.id

-- name: first_ballots
-- The lowest-layer ballot of every identity in a range of layers.
SELECT DISTINCT ON (node_id) blob
FROM ballots
WHERE layer BETWEEN $1 AND $2
ORDER BY node_id, layer, id

-- name: signed_ballots
SELECT b.node_id, b.layer, b.hash, b.signature
FROM unnest($1::bytea[]) AS a (atx), LATERAL (SELECT * FROM ballots WHERE atx = a.atx ORDER BY layer DESC LIMIT 1) AS b

-- name: insert_ballots
INSERT INTO ballots (id, hash, layer, atx, node_id, signature, slots, blob)
SELECT * FROM unnest($1::bytea[], $2::bytea[], $3::bigint[], $4::bytea[], $5::bytea[], $6::bytea[], $7::bigint[], $8::bytea[])
ON CONFLICT (id) DO NOTHING

-- name: last_ballots
-- The last layer of a range in which each of the ATXs has a ballot, or for which
-- one of the identities was built.
SELECT node_id, max(layer)
FROM (
	SELECT node_id, layer FROM ballots WHERE atx = ANY ($1::bytea[]) AND layer BETWEEN $3 AND $4
	UNION ALL
	SELECT node_id, layer FROM built WHERE node_id = ANY ($2::bytea[])
) AS past
GROUP BY node_id

-- name: max_ballot_layer
SELECT coalesce(max(layer), 0) FROM ballots

-- name: reference_ballot
-- The earliest ballot of an ATX in a range of layers that declares slots.
SELECT blob
FROM ballots
WHERE atx = $1 AND layer BETWEEN $2 AND $3 AND slots IS NOT NULL
ORDER BY layer, id
LIMIT 1

-- name: references
-- The first ballot of each of the ATXs in a range of layers.
SELECT DISTINCT ON (atx) blob
FROM ballots
WHERE atx = ANY ($1::bytea[]) AND layer BETWEEN $2 AND $3
ORDER BY atx, layer, id
