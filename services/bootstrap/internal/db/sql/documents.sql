-- name: documents
SELECT epoch, kind, beacon, ids FROM documents

-- name: insert_document
-- It waits for a replica that is writing the same document.
INSERT INTO documents (epoch, kind, beacon) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING

-- name: set_size
UPDATE documents SET ids = $2 WHERE epoch = $1 AND kind = 'as'

-- name: insert_piece
INSERT INTO pieces (epoch, start, ids) VALUES ($1, $2, $3)

-- name: piece
SELECT ids FROM pieces WHERE epoch = $1 AND start = $2

-- name: delete_outside
WITH sets AS (DELETE FROM pieces WHERE epoch < $1 OR epoch > $2)
DELETE FROM documents WHERE epoch < $1 OR epoch > $2
