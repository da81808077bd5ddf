SELECT blob
FROM consensus.certificates
WHERE layer = $1 AND block = $2
