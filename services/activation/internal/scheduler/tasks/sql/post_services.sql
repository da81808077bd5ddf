-- name: connect_post_service
-- It changes no row while another process has a live connection for the identity.
INSERT INTO post_services AS service (node_id, holder, connection, seen, commitment, units, labels_per_unit, nonce)
VALUES (@node_id, @holder, @connection, clock.clock_timestamp(), @commitment, @units, @labels_per_unit, @nonce)
ON CONFLICT (node_id) DO UPDATE
SET holder = excluded.holder, connection = excluded.connection, seen = excluded.seen, proved = false, open = false,
	commitment = excluded.commitment, units = excluded.units, labels_per_unit = excluded.labels_per_unit,
	nonce = excluded.nonce
WHERE service.holder = @holder
	OR service.seen <= clock.clock_timestamp() - @timeout_ms::bigint * interval '1 millisecond' AND NOT EXISTS (
		SELECT FROM lease_holders WHERE holder = service.holder AND service.open AND expires_at > clock.clock_timestamp())

-- name: post_service_proved
UPDATE post_services
SET proved = true
WHERE (node_id, holder, connection) = ($1, $2, $3)

-- name: confirm_post_services
UPDATE post_services
SET open = NOT open
WHERE holder = $1
	AND open <> (node_id IN (SELECT unnest($2::bytea[])))

-- name: disconnect_post_service
DELETE FROM post_services
WHERE (node_id, holder, connection) = ($1, $2, $3)
