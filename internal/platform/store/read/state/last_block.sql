SELECT coalesce(max(seq), 0), coalesce(max(layer), 0)
FROM state.blocks
