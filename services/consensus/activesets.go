package consensus

import (
	"bytes"
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/pkg/proposal/setstream"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// StoreActiveSetTx stores an encoded wire.EpochActiveSet of a trusted source, unless it is known. It fails if the set
// has another hash. The search path of tx is the schema of consensus.
func StoreActiveSetTx(ctx context.Context, tx pgx.Tx, hash wire.Hash32, encoded []byte) error {
	r, err := setstream.Open(bytes.NewReader(encoded))
	if err != nil {
		return err
	}
	return db.On(tx).InsertActiveSet(ctx, db.ActiveSet{ID: hash, Epoch: r.Epoch, Size: int(r.Size)}, db.NoPeer, r.All)
}
