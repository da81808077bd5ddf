-- name: epochs_to_pack
SELECT publish_epoch
FROM atx_epochs
WHERE publish_epoch > (SELECT max(publish_epoch) FROM atx_epochs) - @packed_epochs::integer
	AND atxs >= @chunk_size
ORDER BY publish_epoch

-- name: delete_old_chunks
DELETE FROM atx_chunks
WHERE publish_epoch <= (SELECT max(publish_epoch) FROM atx_epochs) - @packed_epochs::integer

-- name: pack_chunk
-- Packs the next ATXs of an epoch, if they fill a chunk. Package read/activation unpacks them.
-- The epoch is hidden from the planner, which would take one that its statistics lack for empty, and sort it.
WITH packed_so_far AS (
	SELECT coalesce((
		SELECT last_seq FROM atx_chunks WHERE publish_epoch = @epoch::integer ORDER BY after_seq DESC LIMIT 1
	), 0) AS last_seq
), next_atxs AS (
	SELECT publish_epoch, seq,
		id || node_id || int8send(seq) || int8send(weight) || int8send(base_height) || int8send(tick_count)
			|| int8send(vrf_nonce) || int8send(received) || int8send(effective_units) AS record
	FROM atxs
	WHERE (publish_epoch, seq) > ((SELECT @epoch), (SELECT last_seq FROM packed_so_far))
	ORDER BY publish_epoch, seq
	LIMIT @chunk_size::bigint
)
INSERT INTO atx_chunks (publish_epoch, after_seq, last_seq, packed)
SELECT @epoch, (SELECT last_seq FROM packed_so_far), max(seq), string_agg(record, '' ORDER BY seq)
FROM next_atxs
WHERE publish_epoch + 0 = @epoch
HAVING count(*) = @chunk_size
ON CONFLICT DO NOTHING
