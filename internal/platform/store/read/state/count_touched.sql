SELECT count(*) FROM state.touches WHERE address = $3 AND layer BETWEEN $1 AND $2
