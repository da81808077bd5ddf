SELECT blob
FROM state.blocks
WHERE layer = $1
