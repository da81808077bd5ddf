SELECT id
FROM activation.atxs
WHERE publish_epoch = $1
