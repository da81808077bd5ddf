-- name: next_sample
-- Chooses the copy on the disks $1 at the places that begin with $3 whose sample is most overdue. Disks with open proofs
-- are left alone. Without an interval $2, a copy is only sampled in order to choose among several. A sample could miss
-- wrong labels that are known, so they stay until the files change.
WITH busy AS MATERIALIZED (
	SELECT DISTINCT coalesce(t.target_disk, s.disk) AS disk FROM tasks AS t JOIN post_data AS s USING (node_id)
	WHERE t.kind = 'PostProve' AND t.state IN ('waiting', 'running') AND s.complete
)
SELECT node_id, used, disk, place, dir FROM copies AS c
WHERE disk = ANY ($1::text[]) AND starts_with(place, $3) AND complete
	AND sampled_at < clock.now() - $2::bigint * interval '1 millisecond'
	AND (sampled_at = '-infinity' OR $2 > 0 AND wrong = '{}')
	AND ($2 > 0 OR EXISTS (SELECT FROM copies WHERE node_id = c.node_id AND NOT used))
	AND disk NOT IN (SELECT disk FROM busy WHERE disk IS NOT NULL)
	AND (disk, place) IN (SELECT name, place FROM disks WHERE present AND coalesce(status->>'error', '') = '')
	AND NOT EXISTS (SELECT FROM tasks WHERE kind IN ('PostCheck', 'PostRepair') AND node_id = c.node_id AND state IN ('waiting', 'running')
		AND coalesce((target_place, target_dir) = (c.place, c.dir), c.used))
ORDER BY sampled_at, used LIMIT 1

-- name: forget_sample
-- The result for a copy that is not in use is only in the inventory.
DELETE FROM tasks WHERE id = $1 AND target_disk IS NOT NULL
