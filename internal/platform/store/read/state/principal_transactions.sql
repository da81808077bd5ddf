SELECT t.id, t.header, 0::bigint, t.received
FROM state.transactions t
WHERE t.principal = $1 AND t.header IS NOT NULL AND t.id IN (SELECT id FROM state.waiting)
UNION ALL
SELECT r.id, r.header, r.layer, 0::bigint
FROM state.touches x
JOIN state.results r USING (layer, id)
WHERE x.address = $1 AND substring(r.header FROM 1 FOR 24) = $1 AND x.layer BETWEEN $2 AND $3
UNION ALL
SELECT r.id, r.header, r.layer, 0::bigint
FROM state.results r
WHERE r.layer > $4 AND r.layer BETWEEN $2 AND $3 AND substring(r.header FROM 1 FOR 24) = $1
