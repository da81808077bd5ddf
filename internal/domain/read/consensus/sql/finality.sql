-- name: finality
SELECT least(final_layer, (SELECT coalesce(max(layer), 0) FROM state.layers)), silent_since, silent_share
FROM consensus.finality

-- name: last_valid_up_to
SELECT coalesce(max(layer), 0) FROM consensus.block_validity WHERE valid AND layer <= $1
