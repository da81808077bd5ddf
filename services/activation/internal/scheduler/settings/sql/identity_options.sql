-- name: save_identity
-- Data that no disk has begun gets the new size at once. It returns whether the identity's worker must start again:
-- it waits for a post-service, or for such data with another size.
WITH next AS (
	SELECT greatest((extract(epoch FROM clock.clock_timestamp()) * 1e6)::bigint, max(coinbase_changed) + 1) AS time
	FROM identity_options
), saved AS (
	INSERT INTO identity_options AS o (node_id, key_file, units, coinbase, placement, shrink, deletable, coinbase_changed)
	VALUES (@node_id, @key_file, @units, @coinbase, @placement, @shrink, @deletable,
		CASE WHEN @coinbase::bytea IS NULL THEN 0 ELSE (SELECT time FROM next) END)
	ON CONFLICT (node_id) DO UPDATE SET key_file = excluded.key_file, units = excluded.units, coinbase = excluded.coinbase,
		placement = excluded.placement, shrink = excluded.shrink, deletable = excluded.deletable,
		coinbase_changed = CASE WHEN o.coinbase IS DISTINCT FROM excluded.coinbase THEN (SELECT time FROM next)
			ELSE o.coinbase_changed END
), unbegun AS (
	UPDATE initializations SET units = @units WHERE node_id = @node_id AND @units::bigint > 0 AND NOT complete
		AND NOT EXISTS (SELECT FROM post_data WHERE node_id = @node_id AND (disk IS NOT NULL OR commitment IS NOT NULL))
	RETURNING node_id
)
SELECT @units > 0 AND EXISTS (SELECT FROM steps WHERE node_id = @node_id AND remote)
	OR EXISTS (SELECT FROM unbegun JOIN tasks AS t USING (node_id) WHERE t.kind = 'PostInit' AND t.state = 'waiting' AND t.units <> @units)

-- name: with_units
SELECT node_id FROM identity_options WHERE units > 0
