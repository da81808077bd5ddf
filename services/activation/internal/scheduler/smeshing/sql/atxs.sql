-- name: vrf_nonce
SELECT vrf_nonce FROM atxs WHERE id = $1

-- name: atx_blob
-- It selects the bytes of a stored ATX, or NULL if it has none.
SELECT blob FROM atxs LEFT JOIN atx_blobs USING (seq) WHERE id = $1

-- name: all_epoch_blobs
-- The ATX of a halted identity may conflict with that of another node.
SELECT blob
FROM signing_records AS own, atxs_of(own.node_id) AS atx
JOIN atx_blobs USING (seq)
WHERE atx.publish_epoch = $1::bigint
  AND NOT own.stopped

-- name: epoch_blobs
SELECT blob
FROM unnest($1::bytea[]) AS n (node), atxs_of(n.node)
JOIN atx_blobs USING (seq)
WHERE publish_epoch = $2::bigint
