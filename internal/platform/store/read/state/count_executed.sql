SELECT count(*)
FROM state.results
WHERE layer BETWEEN $1 AND $2 AND ($3::bytea IS NULL OR addresses @> ARRAY[$3::bytea])
