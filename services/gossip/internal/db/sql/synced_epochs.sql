-- name: insert_synced_epoch
INSERT INTO synced_epochs (epoch) VALUES ($1) ON CONFLICT DO NOTHING

-- name: last_synced_epoch
SELECT max(epoch) FROM synced_epochs
