SELECT coalesce((SELECT hashtextextended(id::text, seq) FROM activation.atxs ORDER BY seq DESC LIMIT 1), 0)
