-- Version 1 of Smeshery's snapshots (docs/design/scale.md). Files of this version are published, so any change to the
-- tables needs a new version.
--
-- The column `bytes` has an object as the network encodes it. Beside it are its id, its place in the history, and what
-- the node has learned by validating it. Rows are stored in the order in which they are read, so nothing is sorted.
-- SQLite's integers are signed: an unsigned number of 64 bits is stored with the same bits. Times are in nanoseconds
-- since 1970.

-- name: smeshery_tables
-- An ATX has about a kilobyte, so pages of the usual size would stay a fifth empty.
PRAGMA page_size = 16384;

-- It has a row if the history begins at a checkpoint, with the first layer after that checkpoint.
CREATE TABLE checkpoint (
	layer INTEGER NOT NULL
) STRICT;

CREATE TABLE poet_proofs (
	id    BLOB NOT NULL,
	bytes BLOB NOT NULL
) STRICT;

-- In the order of epochs. An ATX of a checkpoint has no bytes, so the columns have all that a node needs of it.
CREATE TABLE atxs (
	id          BLOB NOT NULL,
	epoch       INTEGER NOT NULL,
	smesher     BLOB NOT NULL,
	received    INTEGER NOT NULL,
	units       INTEGER NOT NULL,
	weight      INTEGER NOT NULL,
	base_height INTEGER NOT NULL,
	ticks       INTEGER NOT NULL,
	sequence    INTEGER NOT NULL,
	vrf_nonce   INTEGER NOT NULL,
	coinbase    BLOB NOT NULL,
	commitment  BLOB,
	validity    INTEGER NOT NULL,
	marriage    BLOB,
	version     INTEGER NOT NULL,
	bytes       BLOB
) STRICT;

-- The identities whose space an ATX has, if its bytes do not name them: it is merged, or is from a checkpoint.
CREATE TABLE atx_members (
	atx            BLOB NOT NULL,
	position       INTEGER NOT NULL,
	smesher        BLOB NOT NULL,
	previous       BLOB,
	previous_index INTEGER NOT NULL,
	units          INTEGER NOT NULL,
	PRIMARY KEY (atx, position)
) STRICT, WITHOUT ROWID;

-- In the order in which the node has stored them. Identities with the same family are married to each other.
CREATE TABLE spouses (
	smesher   BLOB NOT NULL,
	atx       BLOB NOT NULL,
	family    INTEGER NOT NULL,
	position  INTEGER NOT NULL,
	target    BLOB NOT NULL,
	signature BLOB NOT NULL
) STRICT;

-- The identities that are malicious because their family is.
CREATE TABLE malicious_spouses (
	smesher BLOB NOT NULL
) STRICT;

CREATE TABLE malfeasance_proofs (
	smesher  BLOB NOT NULL,
	received INTEGER NOT NULL,
	bytes    BLOB
) STRICT;

-- This table and the next are in the order of epochs.
CREATE TABLE active_sets (
	id    BLOB NOT NULL,
	epoch INTEGER NOT NULL,
	bytes BLOB NOT NULL
) STRICT;

CREATE TABLE beacons (
	epoch INTEGER NOT NULL,
	value BLOB NOT NULL
) STRICT;

-- This table and all that follow are in the order of layers.
CREATE TABLE ballots (
	id    BLOB NOT NULL,
	layer INTEGER NOT NULL,
	bytes BLOB NOT NULL
) STRICT;

-- The verdict of the tortoise is 1 for a valid block, -1 for an invalid one, and null until it has decided.
CREATE TABLE blocks (
	id      BLOB NOT NULL,
	layer   INTEGER NOT NULL,
	verdict INTEGER,
	bytes   BLOB NOT NULL
) STRICT;

CREATE TABLE hare_outputs (
	layer       INTEGER NOT NULL,
	block       BLOB NOT NULL,
	valid       INTEGER NOT NULL,
	certificate BLOB
) STRICT;

-- The block is zero for an empty layer, and null for a layer that is not applied yet.
CREATE TABLE layers (
	layer      INTEGER NOT NULL,
	coin       INTEGER,
	processed  INTEGER NOT NULL,
	block      BLOB,
	state_root BLOB,
	mesh_hash  BLOB
) STRICT;

-- Transactions that were never applied have no layer, and come first.
CREATE TABLE transactions (
	id       BLOB NOT NULL,
	layer    INTEGER,
	block    BLOB,
	received INTEGER NOT NULL,
	header   BLOB,
	result   BLOB,
	bytes    BLOB NOT NULL
) STRICT;

CREATE TABLE account_versions (
	layer    INTEGER NOT NULL,
	address  BLOB NOT NULL,
	balance  INTEGER NOT NULL,
	nonce    INTEGER NOT NULL,
	template BLOB,
	state    BLOB
) STRICT;

-- The total is the subsidy and the fees together.
CREATE TABLE rewards (
	layer    INTEGER NOT NULL,
	smesher  BLOB NOT NULL,
	coinbase BLOB NOT NULL,
	total    INTEGER NOT NULL,
	subsidy  INTEGER NOT NULL
) STRICT;

-- name: smeshery_indexes
-- An import draws its sample by id, and a replay looks up dependencies by id. The tables of PoET proofs and of active
-- sets have so few rows that they need no index.
CREATE INDEX atxs_by_id ON atxs (id);
CREATE INDEX ballots_by_id ON ballots (id);
CREATE INDEX blocks_by_id ON blocks (id);
CREATE INDEX transactions_by_id ON transactions (id);
CREATE INDEX malfeasance_proofs_by_smesher ON malfeasance_proofs (smesher);

-- name: smeshery_atxs_where
SELECT id, epoch, smesher, received, units, weight, base_height, ticks, sequence, vrf_nonce, coinbase, commitment,
	validity, marriage, version, bytes
FROM atxs t
WHERE

-- name: smeshery_is_newest
t.rowid = (SELECT max(rowid) FROM atxs)

-- name: smeshery_posts_of
SELECT smesher, previous, previous_index, units
FROM atx_members
WHERE atx = ?
ORDER BY position

-- name: smeshery_atxs_by_identity
-- Only the restart of a network needs this order, so SQLite sorts in a temporary file instead of using an index.
SELECT id, epoch, smesher, received, units, weight, base_height, ticks, sequence, vrf_nonce, coinbase, commitment,
	validity, marriage, version, NULL
FROM atxs
ORDER BY smesher, epoch DESC

-- name: smeshery_newest_accounts
-- SQLite takes the other columns from the row with the maximum.
SELECT address, balance, nonce, max(layer), template, state
FROM account_versions
GROUP BY address
ORDER BY address

-- name: smeshery_last_applied
SELECT coalesce(max(layer), 0)
FROM layers
WHERE block IS NOT NULL
