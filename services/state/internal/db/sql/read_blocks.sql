-- Blocks in the order of $1, NULL for those that are not stored: the first, and more up to $2 bytes.
SELECT blob
FROM (
	SELECT n, blob, coalesce(sum(length(blob)) OVER (ORDER BY n), 0) AS total
	FROM unnest($1::bytea[]) WITH ORDINALITY AS w (id, n) LEFT JOIN blocks USING (id)
) AS found
WHERE n = 1 OR total <= $2
ORDER BY n
