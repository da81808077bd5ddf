SELECT block, blob IS NOT NULL, valid
FROM consensus.certificates
WHERE layer = $1
ORDER BY block
