package ledger

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/vm/executor"
	"github.com/smeshery/smeshery/pkg/wire"

	"github.com/smeshery/smeshery/services/state/internal/db"
)

// Errors of layers that cannot be applied or reverted. The executor's Missing is another.
var (
	// ErrBlockNotFound: the block is not stored.
	ErrBlockNotFound = errors.New("block is not stored")
	// ErrWrongLayer: the block belongs to another layer than the requested one.
	ErrWrongLayer = errors.New("block belongs to another layer")
	// ErrOtherBlock: the layer is applied with another block.
	ErrOtherBlock = errors.New("layer is applied with another block")
	// ErrGap: an earlier layer is not applied yet.
	ErrGap = executor.ErrOrder
	// ErrGenesis: layers up to the effective genesis cannot be reverted.
	ErrGenesis = errors.New("layer is not after the effective genesis")
)

// Config configures a ledger.
type Config struct {
	Machine        *vm.Machine
	LayersPerEpoch uint32
	// Accounts is the size of the cache.
	Accounts int
	// Cores is how many signatures are verified in parallel; 0 is one per core.
	Cores int
}

// Hooks are called when the ledger changes, under its lock.
type Hooks interface {
	// Applying is called before a layer is written; an error prevents that. It returns
	// the headers to store with the layer, and a function that is called after the commit
	// or its failure.
	Applying(ctx context.Context, a Application) ([]db.Header, func(committed bool), error)
	// Changed is called after a revert, and after a write of unknown outcome.
	Changed(ctx context.Context, tip wire.LayerID) error
}

// Application is a layer that is about to be written. The layers of a run are one Application:
// the last of them, with the transactions of all.
type Application struct {
	// Empty reports whether the layers have no blocks. Otherwise each has one.
	Empty   bool
	Effects *vm.Effects
	// Txs are the transactions of the block, in its order.
	Txs []BlockTx
	// After returns accounts as they are after the layer.
	After func(ctx context.Context, addresses []wire.Address) ([]wire.Account, error)
}

// BlockTx is a transaction of a block.
type BlockTx struct {
	ID wire.TransactionID
	// HadHeader reports whether it was stored with a header before the layer.
	HadHeader bool
}

// Fence is called in the writing transaction. It fails if another replica may lead.
type Fence func(ctx context.Context, tx pgx.Tx) error

// Ledger has the accounts. It is safe for concurrent use.
type Ledger struct {
	db             *store.DB
	log            *slog.Logger
	machine        *vm.Machine
	executor       *executor.Executor
	layersPerEpoch uint32
	cores          int
	cache          *accountCache
	hooks          Hooks
	fence          Fence
	events         func(id string, body events.Body) (contract.Outgoing, error)
	observe        func(phase string, took time.Duration)
	written        func(*vm.Effects)

	lock chan struct{} // of capacity 1; the holder may change the state
	tip  atomic.Pointer[db.Layer]
}

// Deps are the dependencies of a ledger.
type Deps struct {
	DB     *store.DB
	Log    *slog.Logger
	Hooks  Hooks
	Fence  Fence
	Events func(id string, body events.Body) (contract.Outgoing, error)
	// Observe receives the duration of each phase of a layer.
	Observe func(phase string, took time.Duration)
	// Written receives the effects of layers after their commit.
	Written func(*vm.Effects)
}

// New returns a ledger. Call Open before anything else.
func New(cfg Config, deps Deps) *Ledger {
	l := &Ledger{
		db: deps.DB, log: deps.Log, machine: cfg.Machine,
		executor:       executor.New(cfg.Machine, cfg.LayersPerEpoch),
		layersPerEpoch: cfg.LayersPerEpoch,
		cores:          cfg.Cores,
		cache:          newCache(cfg.Accounts),
		hooks:          deps.Hooks, fence: deps.Fence, events: deps.Events,
		observe: deps.Observe, written: deps.Written,
		lock: make(chan struct{}, 1),
	}
	if l.cores <= 0 {
		l.cores = runtime.GOMAXPROCS(0)
	}
	return l
}

// Machine returns the state machine, which validates transactions.
func (l *Ledger) Machine() *vm.Machine { return l.machine }

// Tip returns the highest applied layer that this process knows.
func (l *Ledger) Tip() db.Layer {
	if t := l.tip.Load(); t != nil {
		return *t
	}
	return db.Layer{}
}

// CacheStats returns the size of the cache, its hits and its misses.
func (l *Ledger) CacheStats() (accounts int, hits, misses uint64) { return l.cache.stats() }

// Open reads the tip and clears the cache.
func (l *Ledger) Open(ctx context.Context) error {
	if err := l.acquire(ctx); err != nil {
		return err
	}
	defer l.release()
	return l.reopen(ctx)
}

// reopen reloads the tip and invalidates everything that was cached.
func (l *Ledger) reopen(ctx context.Context) error {
	l.cache.invalidate()
	tip, err := db.Tip(ctx, l.db)
	if err != nil {
		l.tip.Store(nil)
		return err
	}
	l.tip.Store(&tip)
	return l.hooks.Changed(ctx, tip.ID)
}

// currentTip returns the tip to build on. If another process changed the state meanwhile,
// everything cached is reloaded.
func (l *Ledger) currentTip(ctx context.Context) (db.Layer, error) {
	cached := l.tip.Load()
	tip, err := db.Tip(ctx, l.db)
	if err != nil {
		return db.Layer{}, err
	}
	if cached == nil || cached.Seq != tip.Seq {
		if err := l.reopen(ctx); err != nil {
			return db.Layer{}, err
		}
	}
	return *l.tip.Load(), nil
}

func (l *Ledger) acquire(ctx context.Context) error {
	select {
	case l.lock <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (l *Ledger) release() { <-l.lock }

// errTipChanged means that the layer was computed on another tip.
var errTipChanged = errors.New("another process changed the state")

// attempts is how often a change is tried while other processes change the tip.
const attempts = 3

// changeAtTip runs f under the lock, and again if the tip in the database is not the one that
// f built on.
func (l *Ledger) changeAtTip(ctx context.Context, f func(tip db.Layer) (db.Layer, error)) (db.Layer, error) {
	if err := l.acquire(ctx); err != nil {
		return db.Layer{}, err
	}
	defer l.release()
	var err error
	for range attempts {
		var tip, done db.Layer
		if tip, err = l.currentTip(ctx); err != nil {
			return db.Layer{}, err
		}
		if done, err = f(tip); err == nil {
			return done, nil
		}
		retry := errors.Is(err, errTipChanged) || errors.Is(err, store.ErrCommitUnknown) || store.Retryable(err)
		if !retry {
			return db.Layer{}, err
		}
		l.log.Warn("state changed meanwhile; reloading it", "err", err)
		l.tip.Store(nil) // the next attempt reloads it
	}
	return db.Layer{}, err
}

// write runs f in a transaction that holds the lock of layers, if tip is still current.
func (l *Ledger) write(ctx context.Context, tip db.Layer, f func(tx pgx.Tx) error) error {
	return store.InTx(ctx, l.db, func(tx pgx.Tx) error {
		if err := db.LockLayersTx(ctx, tx); err != nil {
			return err
		}
		current, err := db.Tip(ctx, tx)
		if err != nil {
			return err
		}
		if current.Seq != tip.Seq {
			return fmt.Errorf("%w: its tip is layer %v", errTipChanged, current.ID)
		}
		if err := f(tx); err != nil {
			return err
		}
		return l.fence(ctx, tx)
	})
}
