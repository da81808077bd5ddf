-- name: is_stored
SELECT EXISTS (SELECT FROM atxs WHERE id = $1)

-- name: delete_repeated
WITH deleted AS (
	DELETE FROM atxs a
	WHERE a.id = ANY ($1::bytea[]) AND EXISTS (SELECT FROM atxs b WHERE b.id = a.id AND b.seq < a.seq)
	RETURNING id, seq, coinbase, publish_epoch
), uncounted AS (
	UPDATE atx_coinbases AS c SET atxs = c.atxs - d.atxs
	FROM (SELECT coinbase, publish_epoch, count(*) AS atxs FROM deleted GROUP BY coinbase, publish_epoch) AS d
	WHERE (c.coinbase, c.publish_epoch) = (d.coinbase, d.publish_epoch)
)
DELETE FROM merged_posts p USING deleted d WHERE p.atx = d.id AND p.seq = d.seq

-- name: count_again
WITH total AS (UPDATE atx_total SET atxs = (SELECT count(*) FROM atxs))
UPDATE atx_epochs e SET atxs = n.atxs, last_seq = n.last_seq, weight = n.weight, units = n.units
FROM (
	SELECT publish_epoch, count(*) AS atxs, max(seq) AS last_seq, sum(weight) AS weight, sum(effective_units) AS units
	FROM atxs GROUP BY publish_epoch
) AS n
WHERE n.publish_epoch = e.publish_epoch

-- name: preserved_blobs
SELECT blob FROM preserved

-- name: preserved
SELECT place, id, received, blob FROM preserved ORDER BY place LIMIT $1

-- name: delete_preserved
DELETE FROM preserved WHERE place <= $1
