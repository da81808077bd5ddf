-- name: finality
SELECT final_layer, silent_since, silent_share, voters FROM finality

-- name: set_finality
INSERT INTO finality (final_layer, silent_since, silent_share, voters)
VALUES ($1, $2, $3, $4)
ON CONFLICT (one_row) DO UPDATE SET final_layer = excluded.final_layer, silent_since = excluded.silent_since,
	silent_share = excluded.silent_share, voters = coalesce(excluded.voters, finality.voters)
