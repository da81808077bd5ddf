-- What consensus reads of activation's tables.
CREATE TABLE atxs (
	seq bigint NOT NULL UNIQUE, id bytea PRIMARY KEY, publish_epoch bigint NOT NULL, node_id bytea NOT NULL,
	coinbase bytea NOT NULL, weight bigint NOT NULL, base_height bigint NOT NULL, tick_count bigint NOT NULL,
	vrf_nonce bigint NOT NULL, received bigint NOT NULL, effective_units bigint NOT NULL DEFAULT 1
);
CREATE FUNCTION atxs_of(node bytea) RETURNS SETOF atxs LANGUAGE sql STABLE
BEGIN ATOMIC SELECT * FROM atxs WHERE node_id = node; END;
CREATE TABLE lease (name text PRIMARY KEY, holder text NOT NULL, released_at timestamptz);
CREATE VIEW lease_holders AS SELECT DISTINCT holder, 'infinity'::timestamptz AS expires_at FROM lease;
CREATE TABLE atx_chunks (publish_epoch integer, after_seq bigint, last_seq bigint, packed bytea);
CREATE VIEW atx_epochs AS SELECT publish_epoch, count(*) AS atxs FROM atxs GROUP BY publish_epoch;
CREATE TABLE malicious (seq bigint NOT NULL UNIQUE, node_id bytea PRIMARY KEY, received bigint NOT NULL);
CREATE TABLE members (identities bytea NOT NULL, expires_at timestamptz NOT NULL);
CREATE FUNCTION live_members() RETURNS SETOF members LANGUAGE sql
AS 'SELECT * FROM activation.members WHERE expires_at > clock.clock_timestamp()';
CREATE TABLE signing_records (node_id bytea PRIMARY KEY, stopped boolean NOT NULL);
CREATE TABLE malfeasance_v2 (node_id bytea PRIMARY KEY, marriage_id bigint, received bigint NOT NULL);
