SELECT id
FROM consensus.ballots
WHERE layer = $1
LIMIT $2
