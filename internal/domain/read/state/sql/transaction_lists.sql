-- name: count_executed
SELECT count(*)
FROM state.results
WHERE layer BETWEEN $1 AND $2 AND ($3::bytea IS NULL OR addresses @> ARRAY[$3::bytea])

-- name: count_touched
SELECT count(*) FROM state.touches WHERE address = $3 AND layer BETWEEN $1 AND $2

-- name: count_waiting
SELECT count(*) FROM state.waiting w WHERE NOT EXISTS (SELECT FROM state.results r WHERE r.id = w.id)

-- name: list_chosen
SELECT t.id, t.raw, t.received, coalesce(r.header, t.header), r.result
FROM state.transactions t
LEFT JOIN state.results r ON r.id = t.id
WHERE t.id = ANY ($1::bytea[])
	AND ($2::bigint IS NULL OR r.layer >= $2)
	AND ($3::bigint IS NULL OR r.layer <= $3)
	AND ($4::bytea IS NULL OR r.addresses @> ARRAY[$4])
ORDER BY coalesce(r.layer, -1) * CASE WHEN $7 THEN -1 ELSE 1 END, t.id
LIMIT $5 OFFSET $6

-- name: list_executed_asc
SELECT t.id, t.raw, t.received, r.header, r.result
FROM (
	SELECT id, layer
	FROM state.results
	WHERE layer BETWEEN $1 AND $2
		AND ($3::bytea IS NULL OR addresses @> ARRAY[$3::bytea])
		AND ($4::bigint IS NULL OR (layer, id) > ($4, $5::bytea))
	ORDER BY layer, id
	LIMIT $6 OFFSET $7
) AS k
JOIN state.results r USING (layer, id)
JOIN state.transactions t USING (id)
ORDER BY k.layer, k.id

-- name: list_executed_desc
SELECT t.id, t.raw, t.received, r.header, r.result
FROM (
	SELECT id, layer
	FROM state.results
	WHERE layer BETWEEN $1 AND $2
		AND ($3::bytea IS NULL OR addresses @> ARRAY[$3::bytea])
		AND ($4::bigint IS NULL OR (layer <= $4 AND (layer < $4 OR id > $5::bytea)))
	ORDER BY layer DESC, id
	LIMIT $6 OFFSET $7
) AS k
JOIN state.results r USING (layer, id)
JOIN state.transactions t USING (id)
ORDER BY k.layer DESC, k.id

-- name: list_touched_asc
SELECT t.id, t.raw, t.received, r.header, r.result
FROM (
	SELECT id, layer
	FROM state.touches
	WHERE layer BETWEEN $1 AND $2
		AND address = $3
		AND ($4::bigint IS NULL OR (layer, id) > ($4, $5::bytea))
	ORDER BY layer, id
	LIMIT $6 OFFSET $7
) AS k
JOIN state.results r USING (layer, id)
JOIN state.transactions t USING (id)
ORDER BY k.layer, k.id

-- name: list_touched_desc
SELECT t.id, t.raw, t.received, r.header, r.result
FROM (
	SELECT id, layer
	FROM state.touches
	WHERE layer BETWEEN $1 AND $2
		AND address = $3
		AND ($4::bigint IS NULL OR (layer <= $4 AND (layer < $4 OR id > $5::bytea)))
	ORDER BY layer DESC, id
	LIMIT $6 OFFSET $7
) AS k
JOIN state.results r USING (layer, id)
JOIN state.transactions t USING (id)
ORDER BY k.layer DESC, k.id

-- name: list_waiting
SELECT t.id, t.raw, t.received, t.header, NULL::bytea
FROM (
	SELECT id FROM state.waiting w WHERE NOT EXISTS (SELECT FROM state.results r WHERE r.id = w.id)
	ORDER BY id
	LIMIT $1 OFFSET $2
) AS w
JOIN state.transactions t USING (id)
ORDER BY t.id
