-- name: delete_documents
DELETE FROM bootstrap WHERE epoch < $1

-- name: documents
SELECT name, epoch, beacon, activeset
FROM bootstrap
WHERE epoch >= $1
ORDER BY epoch, name DESC

-- name: insert_document
INSERT INTO bootstrap (name, epoch, beacon, activeset)
VALUES ($1, $2, $3, $4)
ON CONFLICT (name) DO NOTHING
