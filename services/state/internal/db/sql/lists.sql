-- name: behind
SELECT EXISTS (SELECT FROM layers WHERE layer > (SELECT layer FROM listed))

-- name: list_accounts
INSERT INTO newest AS n (address, layer)
SELECT address, max(layer)
FROM accounts
WHERE layer > $1 AND layer <= $2
GROUP BY address
ORDER BY address
ON CONFLICT (address) DO UPDATE SET layer = excluded.layer

-- name: list_touches
INSERT INTO touches (address, layer, id)
SELECT DISTINCT address, layer, id
FROM results, unnest(addresses) AS address
WHERE layer > $1 AND layer <= $2
ORDER BY address, layer, id

-- name: lock_listed
SELECT layer FROM listed FOR UPDATE

-- name: next_listed
SELECT coalesce(max(layer), -1) FROM (SELECT layer FROM layers WHERE layer > $1 ORDER BY layer LIMIT $2) AS n

-- name: revert_listed
UPDATE listed SET layer = least(layer, $1)

-- name: revert_newest
WITH gone AS (DELETE FROM newest WHERE layer > $1 RETURNING address)
INSERT INTO newest (address, layer)
SELECT address, layer
FROM gone
CROSS JOIN LATERAL (
	SELECT a.layer FROM accounts a WHERE a.address = gone.address AND a.layer <= $1 ORDER BY a.layer DESC LIMIT 1
) AS left_over

-- name: revert_touches
DELETE FROM touches t
USING (SELECT unnest(addresses) AS address, layer, id FROM results WHERE layer > $1) AS r
WHERE t.address = r.address AND t.layer = r.layer AND t.id = r.id

-- name: set_listed
UPDATE listed SET layer = $1
