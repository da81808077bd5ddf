SELECT genesis_id, restored
FROM state.genesis
