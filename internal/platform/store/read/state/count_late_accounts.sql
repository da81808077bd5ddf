SELECT count(DISTINCT address) FROM state.accounts WHERE layer > $1
