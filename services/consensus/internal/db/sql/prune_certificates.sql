UPDATE certificates SET blob = NULL WHERE layer < $1 AND blob IS NOT NULL
