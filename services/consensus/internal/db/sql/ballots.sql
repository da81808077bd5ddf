-- A statement that selects by ATX repeats the expression of the index ballots_by_atx.

-- name: ballots_of_slots
-- One ballot for each pair of a layer and an ATX that has any: another one there is an equivocation.
SELECT b.blob
FROM (SELECT DISTINCT * FROM unnest($1::bigint[], $2::bytea[]) AS u (layer, atx)) AS w, LATERAL (
	SELECT blob FROM ballots
	WHERE substr(atx, 1, 7) = substr(w.atx, 1, 7) AND atx = w.atx AND layer = w.layer
	LIMIT 1
) AS b

-- name: signed_ballots
SELECT b.blob
FROM unnest($1::bytea[]) AS w (atx), LATERAL (
	SELECT blob FROM ballots
	WHERE substr(atx, 1, 7) = substr(w.atx, 1, 7) AND atx = w.atx
	ORDER BY layer + 0 DESC -- the sum keeps the planner from walking through ballots_by_layer
	LIMIT 1
) AS b

-- name: insert_ballots
INSERT INTO ballots (layer, id, atx, first, blob)
SELECT * FROM unnest(@layers::bigint[], @ids::bytea[], @atxs::bytea[], @first::boolean[], @blobs::bytea[])
ON CONFLICT (id) DO NOTHING
RETURNING id

-- name: last_ballots
-- The last layer of a range in which each of the ATXs has a ballot, or for which
-- one of the identities was built.
SELECT node_id, max(layer)
FROM (
	SELECT w.node_id, b.layer
	FROM unnest($1::bytea[], $2::bytea[]) AS w (atx, node_id), LATERAL (
		SELECT max(layer + 0) AS layer FROM ballots
		WHERE substr(atx, 1, 7) = substr(w.atx, 1, 7) AND atx = w.atx AND layer + 0 BETWEEN $3 AND $4
	) AS b
	WHERE b.layer IS NOT NULL
	UNION ALL
	SELECT node_id, layer FROM built WHERE node_id = ANY ($2::bytea[])
) AS past
GROUP BY node_id

-- name: max_ballot_layer
SELECT coalesce(max(layer), 0) FROM ballots

-- name: references
-- The earliest ballot of each of the ATXs in a range of layers.
SELECT b.blob
FROM (SELECT DISTINCT unnest($1::bytea[])) AS w (atx), LATERAL (
	SELECT blob FROM ballots
	WHERE substr(atx, 1, 7) = substr(w.atx, 1, 7) AND atx = w.atx AND layer + 0 BETWEEN $2 AND $3
	ORDER BY layer + 0, id
	LIMIT 1
) AS b
ORDER BY w.atx

-- name: reference_ballots
-- The earliest ballot with epoch data of each of the ATXs in a range of layers.
SELECT b.blob
FROM (SELECT DISTINCT unnest($1::bytea[])) AS w (atx), LATERAL (
	SELECT blob FROM ballots
	WHERE substr(atx, 1, 7) = substr(w.atx, 1, 7) AND atx = w.atx AND layer + 0 BETWEEN $2 AND $3 AND first
	ORDER BY layer + 0, id
	LIMIT 1
) AS b
ORDER BY w.atx

-- name: insert_digests
INSERT INTO digests (layer, digest)
SELECT * FROM unnest($1::bigint[], $2::bytea[])

-- name: digests
SELECT layer, digest FROM digests WHERE layer BETWEEN $1 AND $2 ORDER BY layer, seq

-- name: scattered_layers
-- The layers of a range that have more than $3 digests, with at most $4 bytes in all.
SELECT layer FROM digests
WHERE layer BETWEEN $1 AND $2
GROUP BY layer
HAVING count(*) > $3 AND sum(octet_length(digest)) <= $4

-- name: delete_digests
WITH deleted AS (DELETE FROM digests WHERE layer = $1 RETURNING seq, digest)
SELECT seq, digest FROM deleted ORDER BY seq

-- name: insert_merged_digest
INSERT INTO digests (layer, seq, digest) VALUES ($1, $2, $3)

-- name: insert_equivocation
INSERT INTO equivocations (node_id, proof) VALUES ($1, $2) ON CONFLICT (node_id) DO NOTHING

-- name: equivocations
SELECT proof FROM equivocations ORDER BY node_id

-- name: prune_ballots
-- The oldest layers before $1, at most $2 of them.
WITH batch AS (SELECT least($1::bigint, min(layer) + $2) AS before FROM ballots HAVING min(layer) < $1),
pruned_ballots AS (DELETE FROM ballots WHERE layer BETWEEN 0 AND (SELECT before - 1 FROM batch)),
pruned_digests AS (DELETE FROM digests WHERE layer BETWEEN 0 AND (SELECT before - 1 FROM batch))
UPDATE network SET retained = greatest(retained, before) FROM batch

-- name: ballot
SELECT blob FROM ballots WHERE id = $1
