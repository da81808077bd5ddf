package db

import (
	"embed"
	"io/fs"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
)

//go:embed migrations/*.sql
var migrations embed.FS

// Schema is consensus's schema in Postgres.
func Schema() store.Schema {
	files, err := fs.Sub(migrations, "migrations")
	if err != nil {
		panic(err) // the directory is embedded above
	}
	return store.Schema{
		Name: "consensus", Parts: []store.Part{{Name: "consensus", Files: files}, lease.Part(), outbox.Part()},
	}
}

var (
	insertBallotsSQL     = statement("insert_ballots")
	insertDocumentSQL    = statement("insert_document")
	documentsSQL         = statement("documents")
	deleteDocumentsSQL   = statement("delete_documents")
	bootstrapSetSQL      = statement("bootstrap_set")
	ballotsOfSlotsSQL    = statement("ballots_of_slots")
	equivocationsSQL     = statement("equivocations")
	maxBallotLayerSQL    = statement("max_ballot_layer")
	certificatesSQL      = statement("certificates")
	upsertCertificateSQL = statement("upsert_certificate")
	setCertificatesSQL   = statement("set_certificates")
	insertExecutingSQL   = statement("insert_executing")
	deleteExecutingSQL   = statement("delete_executing")
	executingSQL         = statement("executing")
	insertOutputSQL      = statement("insert_output")
	insertBeaconSQL      = statement("insert_beacon")
	beaconsSQL           = statement("beacons")
	setCoinSQL           = statement("set_coin")
	lastFollowedSQL      = statement("last_followed")
	lastProcessedSQL     = statement("last_processed")
	outputsFromSQL       = statement("outputs_from")
	setProcessedSQL      = statement("set_processed")
	setHashesSQL         = statement("set_hashes")
	rewindSQL            = statement("rewind")
	clearHashesSQL       = statement("clear_hashes")
	layersFromSQL        = statement("layers_from")
	setValiditySQL       = statement("set_validity")
	validityFromSQL      = statement("validity_from")
	claimNetworkSQL      = statement("claim_network")
	networkSQL           = statement("network")
	firstAppliedBlockSQL = statement("first_applied_block")
	referencesSQL        = statement("references")
	lastBallotsSQL       = statement("last_ballots")
	upsertPreparedSQL    = statement("upsert_prepared_set")
	preparedSetSQL       = statement("prepared_set")
	insertSchedulesSQL   = statement("insert_schedules")
	schedulesSQL         = statement("schedules")
	insertAttemptSQL     = statement("insert_attempt")
	pruneAttemptsSQL     = statement("prune_attempts")
	markBuiltSQL         = statement("mark_built")
	aggregatedHashSQL    = statement("aggregated_hash")
	insertProposalsSQL   = statement("insert_proposals")
	proposalsSQL         = statement("proposals")
	deleteProposalsSQL   = statement("delete_proposals")
	pruneBallotsSQL      = statement("prune_ballots")
	pruneCertificatesSQL = statement("prune_certificates")
	pruneEpochsSQL       = statement("prune_epochs")
	validOutputsSQL      = statement("valid_outputs")
)
