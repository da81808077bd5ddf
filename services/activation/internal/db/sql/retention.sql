-- name: prune_bodies
-- One batch of the oldest epoch that has ATXs after its pruned_seq.
WITH due AS (
	SELECT publish_epoch, pruned_seq
	FROM atx_epochs
	WHERE publish_epoch < least($1::bigint, (SELECT max(publish_epoch) FROM atx_epochs)) - $2::bigint AND pruned_seq < last_seq
	ORDER BY publish_epoch
	LIMIT 1
	FOR UPDATE SKIP LOCKED
), batch AS (
	SELECT a.seq, a.node_id
	FROM due, LATERAL (
		SELECT seq, node_id
		FROM atxs
		WHERE (publish_epoch, seq) > (due.publish_epoch, due.pruned_seq) AND publish_epoch <= due.publish_epoch
		ORDER BY publish_epoch, seq
		LIMIT $3
	) AS a
), deleted AS (
	DELETE FROM atx_blobs
	WHERE seq = ANY (ARRAY(SELECT seq FROM batch WHERE node_id NOT IN (SELECT node_id FROM signing_records)))
)
UPDATE atx_epochs AS e SET pruned_seq = coalesce((SELECT max(seq) FROM batch), e.last_seq)
FROM due
WHERE e.publish_epoch = due.publish_epoch
