-- name: insert_synced_epoch
INSERT INTO synced_epochs (epoch, peer) VALUES ($1, $2) ON CONFLICT DO NOTHING

-- name: synced_epochs
WITH future AS (DELETE FROM synced_epochs WHERE epoch >= $1)
SELECT epoch, peer FROM synced_epochs WHERE $1 > epoch
