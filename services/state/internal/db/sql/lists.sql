-- name: behind
SELECT coalesce((SELECT max(layer) FROM layers) > (SELECT layer FROM listed), false)

-- name: list_accounts
INSERT INTO newest AS n (address, layer)
SELECT address, max(layer)
FROM accounts
WHERE layer > $1::bigint AND layer <= $2::bigint
GROUP BY address
ORDER BY address
ON CONFLICT (address) DO UPDATE SET layer = excluded.layer

-- name: list_counts
-- It counts from each list's last count, which is an older one after a revert. The layer -1 stands for all
-- rows before the range. The result does not depend on how the layers are divided into ranges.
WITH paid AS (
	SELECT layer, coinbase, node_id FROM rewards WHERE layer > $1::bigint AND layer <= $2::bigint
), executed AS (
	SELECT layer, id, addresses, substr(header, 1, 24) AS principal FROM results WHERE layer > $1 AND layer <= $2
), touched AS (
	SELECT DISTINCT layer, id, address, address = principal AS sent FROM executed, unnest(addresses) AS address
), sampled AS (
	-- Millions of identities have short lists. So only about one of their rewards in 256 gets a count.
	SELECT node_id, layer FROM paid WHERE get_byte(sha256(node_id || int4send(layer)), 0) = 0
), added (list, key, layer, total) AS (
	SELECT 'rewards', ''::bytea, layer, count(*) FROM paid GROUP BY layer
	UNION ALL
	SELECT 'paid', coinbase, layer, count(*) FROM paid GROUP BY coinbase, layer
	UNION ALL
	SELECT 'earned', node_id, layer, since.total
	FROM (SELECT *, lag(layer, 1, $1) OVER (PARTITION BY node_id ORDER BY layer) AS previous FROM sampled) AS s
	CROSS JOIN count_rows('earned', node_id, previous + 1, layer) AS since
	UNION ALL
	SELECT 'executed', '', layer, count(*) FROM executed GROUP BY layer
	UNION ALL
	SELECT 'touched', address, layer, count(*) FROM touched GROUP BY address, layer
	UNION ALL
	SELECT 'sent', address, layer, count(*) FROM touched WHERE sent GROUP BY address, layer
), earlier AS (
	SELECT l.list, l.key, -1 AS layer, coalesce(known.total, 0) + rest.total AS total
	FROM (SELECT DISTINCT list, key FROM added) AS l
	LEFT JOIN LATERAL (
		SELECT layer, total FROM list_counts WHERE key = l.key AND list = l.list ORDER BY step DESC LIMIT 1
	) AS known ON true
	CROSS JOIN count_rows(l.list, l.key, coalesce(known.layer + 1, 0), $1) AS rest
), counted AS (
	SELECT list, key, layer, (sum(total) OVER (PARTITION BY key, list ORDER BY layer))::bigint AS total
	FROM (TABLE earlier UNION ALL TABLE added) AS parts
)
INSERT INTO list_counts (list, key, layer, total)
SELECT list, key, max(layer), max(total)
FROM counted
WHERE layer >= 0
	AND total >= 32 -- most accounts have fewer rows, and counting these costs less than storing the count
GROUP BY key, list, list_step(total)
ON CONFLICT (key, list, step) DO UPDATE SET layer = excluded.layer, total = excluded.total

-- name: list_executed
DELETE FROM waiting w USING results r WHERE r.id = w.id AND r.layer > $1 AND r.layer <= $2

-- name: list_touches
-- A header begins with the 24 bytes of its principal.
INSERT INTO touches (address, layer, id, sent)
SELECT DISTINCT address, layer, id, address = substr(header, 1, 24)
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
-- With an equality on the address, the planner could search all versions by their layer.
WITH gone AS (DELETE FROM newest WHERE layer > $1::bigint RETURNING address)
INSERT INTO newest (address, layer)
SELECT address, layer
FROM gone
CROSS JOIN LATERAL (
	SELECT a.layer
	FROM accounts a
	WHERE a.address >= gone.address AND (a.address, a.layer) <= (gone.address, $1)
	ORDER BY a.address DESC, a.layer DESC
	LIMIT 1
) AS left_over

-- name: revert_list_counts
DELETE FROM list_counts WHERE layer + 0 > $1::bigint

-- name: revert_touches
DELETE FROM touches t
USING (SELECT unnest(addresses) AS address, layer, id FROM results WHERE layer > $1) AS r
WHERE t.address = r.address AND t.layer = r.layer AND t.id = r.id

-- name: set_listed
UPDATE listed SET layer = $1

-- name: listed
SELECT layer FROM listed
