SELECT units, coinbase, volume
FROM activation.identity_options
WHERE node_id = $1
