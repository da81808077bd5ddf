-- Queries of go-spacemesh's state.sql, when it is read in bulk.

-- name: atx_ranges
-- The ranges of 4,096 rowids in which each epoch has ATXs. An index has both columns.
SELECT DISTINCT epoch, rowid >> 12 << 12 FROM atxs ORDER BY 1, 2

-- name: atxs_where
-- A node writes both tables together, so the blob usually has the same rowid. That saves a search in an index with
-- random keys, which does not fit into memory. The weight of an ATX of a checkpoint is not stored.
SELECT t.id, t.epoch, t.pubkey, t.received, t.effective_num_units,
	coalesce(t.weight, t.effective_num_units * t.tick_count), t.base_tick_height, t.tick_count, t.sequence, t.nonce,
	t.coinbase, t.commitment_atx, coalesce(t.validity, 0), t.marriage_atx, 0,
	coalesce((SELECT atx FROM atx_blobs WHERE rowid = t.rowid AND +id = t.id), (SELECT atx FROM atx_blobs WHERE id = t.id))
FROM atxs t
WHERE

-- name: in_range
-- The rows are read in the order of the file, and no blob is sorted.
+t.epoch = ?1 AND t.rowid BETWEEN ?2 AND ?2 + 4095 ORDER BY t.rowid

-- name: is_newest
t.epoch = (SELECT max(epoch) FROM atxs)

-- name: posts_of
SELECT pubkey, prev_atxid, coalesce(prev_atx_index, 0), units FROM posts WHERE atxid = ? ORDER BY rowid

-- name: atxs_by_identity
-- The columns are the same as in atxs_where, without the blob.
SELECT id, epoch, pubkey, received, effective_num_units, 0, base_tick_height, tick_count, sequence, nonce, coinbase,
	commitment_atx, 0, marriage_atx, 0, NULL
FROM atxs
ORDER BY pubkey, epoch DESC

-- name: newest_accounts
-- SQLite takes the other columns from the row with the maximum.
SELECT address, balance, next_nonce, max(layer_updated), template, state FROM accounts GROUP BY address ORDER BY address

-- name: last_applied
SELECT coalesce(max(id), 0) FROM layers WHERE applied_block IS NOT NULL
