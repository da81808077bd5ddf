-- name: prune_bodies
-- Deletes the bodies of one batch of the oldest epoch that has ATXs after its pruned_seq.
-- An old ATX that arrived after the first one of the previous epoch is kept like a new one. No other node may
-- have it yet, and a local ATX may come to depend on it.
WITH newest AS (
	SELECT least(@current_epoch::bigint, max(publish_epoch)) AS epoch FROM atx_epochs
), due AS (
	SELECT publish_epoch, pruned_seq, late.seq AS late_seq
	FROM atx_epochs AS e, newest, LATERAL (
		SELECT seq FROM atxs WHERE publish_epoch >= newest.epoch - 1 ORDER BY publish_epoch, seq LIMIT 1
	) AS late
	WHERE publish_epoch < newest.epoch - @kept_epochs::bigint AND has_bodies AND late.seq > (
		SELECT seq FROM atxs AS a
		WHERE (a.publish_epoch, a.seq) > (e.publish_epoch, e.pruned_seq)
		ORDER BY a.publish_epoch, a.seq
		LIMIT 1
	)
	ORDER BY publish_epoch
	LIMIT 1
	FOR UPDATE OF e SKIP LOCKED
), batch AS (
	SELECT a.seq, a.node_id
	FROM due, LATERAL (
		SELECT seq, node_id
		FROM atxs
		WHERE (publish_epoch, seq) > (due.publish_epoch, due.pruned_seq) AND publish_epoch <= due.publish_epoch
		ORDER BY publish_epoch, seq
		LIMIT @batch_size
	) AS a
	WHERE a.seq < due.late_seq
), deleted AS (
	DELETE FROM atx_blobs
	WHERE seq = ANY (ARRAY(SELECT seq FROM batch WHERE node_id NOT IN (SELECT node_id FROM signing_records)))
)
UPDATE atx_epochs AS e SET pruned_seq = coalesce((SELECT max(seq) FROM batch), e.last_seq)
FROM due
WHERE e.publish_epoch = due.publish_epoch
