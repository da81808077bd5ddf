-- name: feed_ends
SELECT coalesce((SELECT max(seq) FROM activation.atxs), 0), coalesce((SELECT max(seq) FROM activation.malicious), 0),
	coalesce((SELECT max(seq) FROM state.blocks), 0)
