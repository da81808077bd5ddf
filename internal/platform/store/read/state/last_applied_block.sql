-- An empty layer has a block id of zeros.
SELECT coalesce(max(layer), 0)
FROM state.layers
WHERE applied_block <> decode(repeat('00', 20), 'hex')
