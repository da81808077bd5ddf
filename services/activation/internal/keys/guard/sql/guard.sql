-- name: begin
-- The commit waits for the disk, and for the synchronous standby where there is one,
-- whatever the server's default. $1 is the result of planCacheMode.
-- A process whose journal hangs must not keep the locks that its successor needs.
SELECT set_config('synchronous_commit', 'on', true),
	set_config('plan_cache_mode', $1, true),
	set_config('idle_in_transaction_session_timeout', '10s', true)

-- name: cancel
WITH r AS (
	INSERT INTO signing_records AS r (node_id, state, reason, since)
	SELECT unnest($1::bytea[]), $2, $3, extract(epoch FROM clock.now()) * 1e6
	ON CONFLICT (node_id) DO UPDATE SET state = excluded.state, reason = excluded.reason, since = excluded.since
	WHERE r.reason <> excluded.reason
	RETURNING node_id
)
INSERT INTO audit (node_id, event, detail) SELECT node_id, 'signing_state', $3 FROM r

-- name: create_records
INSERT INTO signing_records (node_id) SELECT unnest($1::bytea[]) ON CONFLICT DO NOTHING

-- name: last_atxs
-- An identity that is married has its part in the ATXs of others, which it has not signed.
SELECT node_id, a.publish_epoch, a.id
FROM unnest($1::bytea[]) AS n (node_id), LATERAL (
	(SELECT publish_epoch, id FROM atxs_of(n.node_id) ORDER BY publish_epoch DESC, received DESC LIMIT 1)
	UNION ALL
	SELECT publish_epoch, atx FROM awaited_atxs AS w WHERE w.node_id = n.node_id
	ORDER BY publish_epoch DESC LIMIT 1
) AS a

-- name: lock_leases
SELECT n.at, l.term
FROM unnest($1::text[]) WITH ORDINALITY AS n (name, at)
JOIN lease AS l USING (name)
ORDER BY name
FOR SHARE OF l

-- name: lock_records
SELECT node_id, reason, since, marks
FROM signing_records
WHERE node_id = ANY ($1::bytea[])
ORDER BY node_id
FOR UPDATE

-- name: place
SELECT coalesce((SELECT place FROM signing_database), '')

-- name: read_records
SELECT node_id, reason, since, marks FROM signing_records WHERE node_id = ANY ($1::bytea[])

-- name: revision
SELECT signing_revision()

-- name: merge_revisions
-- The row that remains is new, because an old one alone could be an earlier revision.
WITH merged AS (
	DELETE FROM signing_revisions
	WHERE (SELECT count(*) FROM signing_revisions) > 1
		AND revision = ANY (ARRAY(SELECT revision FROM signing_revisions FOR UPDATE SKIP LOCKED))
	RETURNING revision
)
INSERT INTO signing_revisions (revision) SELECT gen_random_uuid() WHERE EXISTS (SELECT FROM merged)

-- name: store_place
INSERT INTO signing_database (place) VALUES ($1) ON CONFLICT (one) DO UPDATE SET place = excluded.place

-- name: summaries
SELECT node_id, reason, since, digest FROM signing_records

-- name: update_records
WITH audited AS (
	INSERT INTO audit (node_id, event, kind, major, minor, hash, term, detail)
	SELECT *
	FROM unnest(@audit_node_ids::bytea[], @audit_events::text[], @audit_kinds::smallint[], @audit_majors::bigint[],
		@audit_minors::bigint[], @audit_hashes::bytea[], @audit_terms::bigint[], @audit_details::text[])
)
UPDATE signing_records AS r
SET state = n.state, reason = n.reason, since = n.since, marks = n.marks, digest = n.digest
FROM unnest(@node_ids::bytea[], @states::text[], @reasons::text[], @since::bigint[], @marks::bytea[], @digests::bigint[])
	AS n (node_id, state, reason, since, marks, digest)
WHERE r.node_id = n.node_id

-- name: audit_leases
INSERT INTO audit (event, term, detail)
SELECT 'lease_' || what, term, name FROM unnest($1::text[], $2::bigint[], $3::text[]) AS c (what, term, name)

-- name: read_record
-- With ANY, Postgres would plan it again for each identity.
SELECT node_id, reason, since, marks FROM signing_records WHERE node_id = ($1::bytea[])[1]
