-- name: count_list
SELECT coalesce(known.total, 0) + rest.total
FROM (SELECT) AS one
LEFT JOIN (
	SELECT layer, total FROM state.list_counts
	WHERE list = $1 AND key = $2 AND layer <= $3::bigint
	ORDER BY layer DESC
	LIMIT 1
) AS known ON true
CROSS JOIN state.count_rows($1, $2, coalesce(known.layer + 1, 0), $3) AS rest

-- name: count_below
-- The condition on the step follows from the other one, and lets the index skip all further counts.
SELECT layer, total FROM state.list_counts
WHERE list = $1 AND key = $2 AND total <= $3::bigint AND step <= state.list_step($3)
ORDER BY step DESC
LIMIT 1

-- name: count_above
SELECT layer, total FROM state.list_counts
WHERE list = $1 AND key = $2 AND total >= $3::bigint AND step >= state.list_step($3)
ORDER BY step
LIMIT 1
