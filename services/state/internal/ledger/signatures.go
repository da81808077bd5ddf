package ledger

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// errForged means that a run has taken a wrong signature for valid.
var errForged = errors.New("a block has a transaction with a wrong signature")

// assumption has transactions that are executed as if their signatures were valid, and their accounts before the run.
// They are verified while Postgres writes the effects, which leaves all cores but one idle.
type assumption struct {
	txs      []vm.Tx
	accounts *Accounts
}

// forged has the transactions for which an assumption was wrong. The next attempt leaves them to the machine.
type forged map[wire.TransactionID]bool

// verify returns errForged after it has added all transactions with wrong signatures to the run's.
func (l *Ledger) verify(ctx context.Context, r *run) error {
	group, ctx := actor.NewGroup(ctx)
	group.SetLimit(l.cores)
	for _, a := range r.assumed {
		group.Go(func() error {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			return l.machine.Preverify(a.txs, a.accounts)
		})
	}
	err := group.Wait()
	if err != nil {
		return err
	}
	for _, a := range r.assumed {
		for _, tx := range a.txs {
			if !tx.Verified {
				r.forged[tx.ID], err = true, errForged
			}
		}
	}
	return err
}
