package consensus

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// Ballot is a ballot for CopyBallotsTx.
type Ballot = db.Ballot

// DecodeBallot decodes a ballot and computes its ID. It validates nothing.
func DecodeBallot(blob []byte) (Ballot, error) { return db.DecodeBallot(blob) }

// CopyBallotsTx stores trusted ballots that are not stored yet, with all that a start needs of them.
// It uses no index. Calls should have some thousand ballots, ascending by layer. No consensus may
// run meanwhile.
func CopyBallotsTx(ctx context.Context, tx pgx.Tx, ballots []Ballot) error {
	return db.CopyBallotsTx(ctx, tx, ballots)
}
