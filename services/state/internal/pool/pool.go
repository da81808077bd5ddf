package pool

import (
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrBehind means that the pool has not followed the last change of the ledger yet.
var ErrBehind = errors.New("the mempool is being reloaded")

// Pool is the mempool. It is safe for concurrent use.
type Pool struct {
	db       *store.DB
	gasLimit uint64
	stale    atomic.Bool

	// reloadMu is held during a reload.
	reloadMu sync.Mutex

	mu      sync.Mutex
	pool    *mempool.Pool
	applied wire.LayerID
	listed  listed
	// behind is written under both locks, so either is enough to read it.
	behind bool
	// unstored has the arrivals that are being stored.
	unstored []*arrival
	// journal is nil unless a reload runs.
	journal  []*arrival
	selected sequence
	// changed has the accounts that the last block has changed.
	changed map[wire.Address]*wire.Account
}

// latestAccounts corrects accounts that were read before the last layer was applied. With an old nonce, the pool would
// propose transactions that peers refuse.
type latestAccounts struct {
	vm.AccountReader
	changed map[wire.Address]*wire.Account
}

// Account implements vm.AccountReader.
func (c latestAccounts) Account(address wire.Address) (wire.Account, error) {
	if account, ok := c.changed[address]; ok {
		return *account, nil
	}
	return c.AccountReader.Account(address)
}

// arrival has the verified transactions of one call of Receive.
type arrival struct {
	verified []mempool.Outcome
	accounts vm.AccountReader
}

// sequence has the transactions from which proposals of a layer are filled.
type sequence struct {
	layer wire.LayerID
	valid bool
	txs   []*mempool.Tx
}

// New returns an empty pool; Changed fills it.
func New(d *store.DB, gasLimit uint64) *Pool {
	return &Pool{db: d, gasLimit: gasLimit, pool: mempool.NewPool(), listed: listed{}}
}

// Len returns the number of transactions.
func (p *Pool) Len() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.pool.Len()
}

// Receive completes validations in the pool; each has its own error. The caller must store the transactions that are
// to be stored, and then call finish with the error of that.
func (p *Pool) Receive(outcomes []mempool.Outcome, accounts vm.AccountReader) (errs []error, finish func(error)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	errs = make([]error, len(outcomes))
	batch := &arrival{accounts: accounts}
	for i := range outcomes {
		if p.behind && outcomes[i].Tx.Local {
			errs[i] = ErrBehind
			continue
		}
		outcomes[i], errs[i] = p.pool.Receive(outcomes[i], latestAccounts{accounts, p.changed})
		if errs[i] == nil && outcomes[i].Store == mempool.WithHeader {
			batch.verified = append(batch.verified, outcomes[i])
		}
	}
	p.unstored = append(p.unstored, batch)
	if p.journal != nil {
		p.journal = append(p.journal, batch)
	}
	return errs, func(err error) { p.finish(batch, err) }
}

func (p *Pool) finish(batch *arrival, storeErr error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.unstored = slices.DeleteFunc(p.unstored, func(other *arrival) bool { return other == batch })
	if storeErr != nil {
		p.Invalidate()
	}
}

// Link records that a proposal or a block of a layer lists transactions.
func (p *Pool) Link(layer wire.LayerID, ids []wire.TransactionID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if layer > p.applied {
		p.listed.add(layer, ids)
	}
}

// Local returns the transactions of local clients that are expected to be executed.
func (p *Pool) Local() []*mempool.Tx {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.pool.Local()
}

// Unneeded returns those transactions that neither the pool, nor a local client, nor a layer that is not applied needs.
func (p *Pool) Unneeded(ids []wire.TransactionID) (unneeded []wire.TransactionID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.behind {
		return nil
	}
	local := make(map[wire.TransactionID]bool)
	for _, tx := range p.pool.Local() {
		local[tx.ID] = true
	}
	for _, id := range ids {
		needed := p.pool.Has(id) || local[id] || p.listed.firstLayerOf(id) != 0
		if !needed {
			unneeded = append(unneeded, id)
		}
	}
	return unneeded
}

// Projection returns the next nonce and the balance of an account after all its pending transactions.
func (p *Pool) Projection(a wire.Address, accounts vm.AccountReader) (nonce, balance uint64, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.behind {
		return 0, 0, ErrBehind
	}
	return p.pool.Projection(a, latestAccounts{accounts, p.changed})
}

// Sequence returns the transactions from which all local proposals of a layer are filled. It is made once per layer,
// and must not be changed. A transaction after a gap in the nonces must have been received before gapDeadline.
func (p *Pool) Sequence(layer wire.LayerID, gapDeadline time.Time) []*mempool.Tx {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.behind {
		return nil
	}
	if p.selected.valid && p.selected.layer == layer {
		return p.selected.txs
	}
	// The whole account waits for the result of that layer. Its later nonces alone would void the earlier ones if the
	// layer stays empty. With the earlier ones repeated, the block would depend on who has applied that layer already.
	awaitsEarlierLayer := func(txs []*mempool.Tx) bool {
		first := p.listed.firstLayerOf(txs[0].ID)
		return first != 0 && first < layer
	}
	candidates := slices.DeleteFunc(p.pool.Candidates(gapDeadline.UnixNano()), awaitsEarlierLayer)
	p.selected = sequence{layer: layer, valid: true, txs: mempool.Select(candidates, p.gasLimit)}
	return p.selected.txs
}

// setApplied records the last applied layer, and drops what was made for an earlier one. The caller holds mu.
func (p *Pool) setApplied(layer wire.LayerID) {
	p.applied = layer
	p.selected = sequence{}
	p.listed.dropThrough(layer)
}
