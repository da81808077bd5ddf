-- name: layer_at
SELECT layer, seq, applied_block, state_root, executed, ineffective FROM layers WHERE layer = $1

-- name: read_genesis
SELECT genesis_id, accounts_sum, effective_layer, restored FROM genesis

-- name: tip
SELECT layer, seq, applied_block, state_root, executed, ineffective FROM layers ORDER BY layer DESC LIMIT 1

-- name: write_genesis
INSERT INTO genesis (genesis_id, accounts_sum, effective_layer, restored, post_rules)
VALUES (@genesis_id, @accounts_sum, @effective_layer, @restored, @post_rules)
ON CONFLICT (single) DO NOTHING

-- name: move_genesis
UPDATE genesis SET effective_layer = $1, restored = $1::bigint + 1

-- name: delete_unused_genesis
-- Deletes the marker of an earlier restart that no layer has followed. The first marker stays, as its accounts do.
DELETE FROM layers
WHERE layer = (SELECT effective_layer FROM genesis)
	AND layer = (SELECT max(layer) FROM layers)
	AND layer > (SELECT min(layer) FROM layers)

-- name: write_layers
INSERT INTO layers (layer, applied_block, state_root, executed, ineffective)
SELECT * FROM unnest(@layers::bigint[], @blocks::bytea[], @roots::bytea[], @executed::bigint[], @ineffective::bigint[])
	AS marker (layer)
ORDER BY layer
RETURNING layer, seq

-- name: lock_layers
-- Locks the row without writing a new version of it.
INSERT INTO locks VALUES ('layers') ON CONFLICT (name) DO UPDATE SET name = excluded.name WHERE false

-- name: revert_layers
DELETE FROM layers WHERE layer > $1

-- name: set_rules
UPDATE genesis SET rules = $1 WHERE $1 NOT IN ('', rules)
