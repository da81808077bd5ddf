package intake

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/state/internal/db"
)

// KeptUnexecuted is the usual value of Sweeper.Keep: 70 full blocks of mainnet.
const KeptUnexecuted = 200_000

// Sweeper deletes the oldest transactions that no block includes, once there are too many. Only an executed transaction
// pays a fee, so one account could otherwise fill the disk for free. A deleted transaction is fetched again if a
// proposal or a block lists it.
type Sweeper struct {
	DB   *store.DB
	Pool SweptPool
	// Keep is the number of transactions that a sweep leaves, at least 4.
	Keep int
	// Due is notified when enough transactions were stored for a sweep.
	Due actor.Signal

	sinceSweep atomic.Int64
	// mu is shared by those who find a transaction stored, until they have recorded that they need it.
	mu sync.RWMutex
}

// SweptPool is the mempool.
type SweptPool interface {
	// Unneeded returns the transactions that neither the pool, nor a local client, nor a proposal needs.
	Unneeded([]wire.TransactionID) []wire.TransactionID
	Invalidate()
}

// Hold keeps all transactions from being deleted, until release is called.
func (s *Sweeper) Hold() (release func()) {
	s.mu.RLock()
	return s.mu.RUnlock
}

// batch is the number of transactions that are stored between two sweeps, and that one statement deletes.
func (s *Sweeper) batch() int { return s.Keep / 4 }

func (s *Sweeper) stored(count int) {
	if s.sinceSweep.Add(int64(count)) >= int64(s.batch()) {
		s.sinceSweep.Store(0)
		s.Due.Notify()
	}
}

// Sweep deletes the surplus of transactions, and returns their number.
func (s *Sweeper) Sweep(ctx context.Context) (deleted int64, err error) {
	surplus, err := db.SurplusTransactions(ctx, s.DB, s.Keep)
	if err != nil {
		return 0, fmt.Errorf("list unexecuted transactions: %w", err)
	}
	for len(surplus) > 0 {
		size := min(len(surplus), s.batch())
		n, err := s.deleteUnneeded(ctx, surplus[:size])
		if err != nil {
			return deleted, fmt.Errorf("delete unexecuted transactions: %w", err)
		}
		deleted += n
		surplus = surplus[size:]
	}
	return deleted, nil
}

func (s *Sweeper) deleteUnneeded(ctx context.Context, ids []wire.TransactionID) (int64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	unneeded := s.Pool.Unneeded(ids)
	if len(unneeded) == 0 {
		return 0, nil
	}
	defer s.Pool.Invalidate() // a reload of the pool may have read some of them meanwhile
	return db.DeleteUnexecuted(ctx, s.DB, unneeded)
}
