INSERT INTO blocks (id, seq, layer, height, blob)
SELECT id, (SELECT coalesce(max(seq), 0) FROM blocks) + row_number() OVER (ORDER BY layer, id), layer, height, blob
FROM (
	SELECT DISTINCT ON (id) * FROM unnest($1::bytea[], $2::bigint[], $3::bigint[], $4::bytea[]) AS n (id, layer, height, blob)
	WHERE NOT EXISTS (SELECT FROM blocks b WHERE b.id = n.id)
) AS fresh
RETURNING id
