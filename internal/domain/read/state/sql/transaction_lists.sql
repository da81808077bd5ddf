-- name: count_late_executed
SELECT count(*) FROM state.results WHERE layer BETWEEN $1 AND $2 AND addresses @> ARRAY[$3::bytea]

-- name: count_waiting
-- It only runs if an offset has skipped all these rows. OFFSET 0 keeps Postgres from reading all results.
SELECT count(*) FROM state.waiting w WHERE NOT EXISTS (SELECT FROM state.results r WHERE r.id = w.id OFFSET 0)

-- name: list_chosen_asc
SELECT t.id, t.raw, t.received, coalesce(r.header, t.header) AS header, r.result
FROM state.transactions t
LEFT JOIN state.results r ON r.id = t.id
WHERE t.id = ANY (@ids::bytea[])
	AND (@from::bigint IS NULL OR r.layer >= @from)
	AND (@to::bigint IS NULL OR r.layer <= @to)
	AND (@address::bytea IS NULL OR r.addresses @> ARRAY[@address])
ORDER BY r.layer NULLS FIRST, t.id
LIMIT @limit OFFSET @offset

-- name: list_chosen_desc
SELECT t.id, t.raw, t.received, coalesce(r.header, t.header) AS header, r.result
FROM state.transactions t
LEFT JOIN state.results r ON r.id = t.id
WHERE t.id = ANY (@ids::bytea[])
	AND (@from::bigint IS NULL OR r.layer >= @from)
	AND (@to::bigint IS NULL OR r.layer <= @to)
	AND (@address::bytea IS NULL OR r.addresses @> ARRAY[@address])
ORDER BY r.layer DESC NULLS LAST, t.id
LIMIT @limit OFFSET @offset

-- name: list_executed_asc
SELECT t.id, t.raw, t.received, r.header, r.result
FROM (
	SELECT id, layer
	FROM state.results
	WHERE layer BETWEEN @from AND @to
		AND (@address::bytea IS NULL OR addresses @> ARRAY[@address::bytea])
		AND (@after_layer::bigint IS NULL OR (layer, id) > (@after_layer, @after_id::bytea))
	ORDER BY layer, id
	LIMIT @limit OFFSET @offset
) AS k
JOIN state.results r USING (layer, id)
JOIN state.transactions t USING (id)
ORDER BY k.layer, k.id

-- name: list_executed_desc
SELECT t.id, t.raw, t.received, r.header, r.result
FROM (
	SELECT id, layer
	FROM state.results
	WHERE layer BETWEEN @from AND @to
		AND (@address::bytea IS NULL OR addresses @> ARRAY[@address::bytea])
		AND (@after_layer::bigint IS NULL OR (layer <= @after_layer AND (layer < @after_layer OR id > @after_id::bytea)))
	ORDER BY layer DESC, id
	LIMIT @limit OFFSET @offset
) AS k
JOIN state.results r USING (layer, id)
JOIN state.transactions t USING (id)
ORDER BY k.layer DESC, k.id

-- name: list_touched_asc
SELECT t.id, t.raw, t.received, r.header, r.result
FROM (
	SELECT id, layer
	FROM state.touches
	WHERE layer BETWEEN @from AND @to
		AND address = @address
		AND (@after_layer::bigint IS NULL OR (layer, id) > (@after_layer, @after_id::bytea))
	ORDER BY layer, id
	LIMIT @limit OFFSET @offset
) AS k
JOIN state.results r USING (layer, id)
JOIN state.transactions t USING (id)
ORDER BY k.layer, k.id

-- name: list_touched_desc
SELECT t.id, t.raw, t.received, r.header, r.result
FROM (
	SELECT id, layer
	FROM state.touches
	WHERE layer BETWEEN @from AND @to
		AND address = @address
		AND (@after_layer::bigint IS NULL OR (layer <= @after_layer AND (layer < @after_layer OR id > @after_id::bytea)))
	ORDER BY layer DESC, id
	LIMIT @limit OFFSET @offset
) AS k
JOIN state.results r USING (layer, id)
JOIN state.transactions t USING (id)
ORDER BY k.layer DESC, k.id

-- name: list_waiting
SELECT t.id, t.raw, t.received, t.header, NULL::bytea AS result
FROM (
	SELECT id FROM state.waiting w WHERE NOT EXISTS (SELECT FROM state.results r WHERE r.id = w.id OFFSET 0)
	ORDER BY id
	LIMIT $1 OFFSET $2
) AS w
JOIN state.transactions t USING (id)
ORDER BY t.id
