package activation

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	tables "github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/keys/installation"
	"github.com/smeshery/smeshery/services/activation/internal/keys/records"
)

// ExportRecords retires an identity and returns its guard records as a JSON document, for tools
// that run while no service does. db connects as activation.
func ExportRecords(ctx context.Context, db *store.DB, now time.Time, genesis [20]byte, id wire.NodeID) ([]byte, error) {
	return records.Export(ctx, db, genesis[:], id, now)
}

// ImportRecords adds a document of ExportRecords to the identity's guard records, and ends its
// retirement.
func ImportRecords(ctx context.Context, db *store.DB, genesis [20]byte, document []byte) (wire.NodeID, error) {
	doc, err := records.Parse(document, genesis[:])
	if err != nil {
		return wire.NodeID{}, err
	}
	return doc.Identity, records.Import(ctx, db, doc)
}

// Quarantine is the result of QuarantineRestored.
type Quarantine struct {
	// Layer and Epoch are the last ones in quarantine; Epoch is that of ATXs.
	Layer wire.LayerID
	Epoch wire.EpochID
	// KeyTransfers is how many identities of the Kubernetes operator it has retired until a new key transfer.
	KeyTransfers int64
}

// QuarantineRestored prevents all identities from signing in slots that may have been signed in
// rows that a restored database lacks: all slots until now. Signing that was suspended because of a
// copy or a restore resumes after that; the operator's identities also need a new key transfer. db
// connects as activation.
func QuarantineRestored(
	ctx context.Context, db *store.DB, params *network.Params, now time.Time, reason string,
) (Quarantine, error) {
	layer := params.Clock().LayerAt(now)
	through := guard.LostUntil(layer, params.Epoch(layer))
	q := Quarantine{Layer: wire.LayerID(through[signing.SlotBallot]), Epoch: wire.EpochID(through[signing.SlotATX])}
	err := guard.Quarantine(ctx, db, nil, through, reason)
	if err == nil {
		err = guard.ReinstateCopied(ctx, db)
	}
	if err == nil {
		q.KeyTransfers, err = guard.RetireRestored(ctx, db)
	}
	if err == nil {
		err = ConfirmMoved(ctx, db)
	}
	return q, err
}

// Audit is contract.Audit for commands that change a stopped node. db connects as activation.
func Audit(ctx context.Context, db *store.DB, r contract.AuditRequest) (id int64, err error) {
	return tables.InsertAction(ctx, db, r)
}

// ConfirmMoved states that the data directory or the database was moved, and that no
// copy has signed since: signing resumes without a quarantine. db acts as activation.
func ConfirmMoved(ctx context.Context, db *store.DB) error {
	return store.InTx(ctx, db, func(tx pgx.Tx) error { return installation.ConfirmTx(ctx, tx) })
}
