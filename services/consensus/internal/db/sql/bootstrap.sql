-- name: delete_documents
DELETE FROM bootstrap WHERE epoch < $1

-- name: documents
SELECT name, epoch, beacon, activeset
FROM bootstrap
WHERE epoch >= $1
ORDER BY epoch, name DESC

-- name: insert_document
-- The first set of an epoch stays (spec 05 §2.2).
INSERT INTO bootstrap (name, epoch, beacon, activeset)
VALUES ($1, $2, $3, (
	SELECT coalesce((SELECT activeset FROM bootstrap WHERE epoch = $2 AND activeset IS NOT NULL LIMIT 1), $4)
	WHERE $4::bytea IS NOT NULL
))
ON CONFLICT (name) DO NOTHING
