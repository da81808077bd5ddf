package recovery

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/download"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/bulk"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/services/activation"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/state"
)

// restore is the state of restoreTx.
type restore struct {
	tx         pgx.Tx
	activation *activation.Restore
	// build has the statements that build the indexes of accounts again.
	build                     []string
	atxs, accounts, marriages int
}

// logEvery is the time between two log lines about the progress.
const logEvery = 30 * time.Second

// restoreTx replaces the history while it reads the file, and commits.
func restoreTx(ctx context.Context, tx pgx.Tx, cfg *Config, deps *Deps, file io.Reader) error {
	if err := store.LockSchemasTx(ctx, tx); err != nil { // a running backup must not see the schemas change
		return err
	}
	const alsoReaders = false
	// Services cache the old history. Those that connect later check the restored layer.
	if err := bulk.AwaitIdle(ctx, tx.Conn(), cmp.Or(deps.SessionTimeout, sessionTimeout), alsoReaders); err != nil {
		return err
	}
	backup := fmt.Sprintf("backup_%d_", deps.Now().Unix())
	r := &restore{tx: tx}
	if err := r.begin(ctx, cfg, deps, backup); err != nil {
		return err
	}
	logged := time.Now()
	err := bulk.Pipe(ctx, func(_ context.Context, send func(*checkpoint.Batch) error) error {
		return read(cfg, file, send)
	}, func(b *checkpoint.Batch) error {
		if time.Since(logged) >= logEvery {
			logged = time.Now()
			deps.Log.Info("checkpoint partly read", "atxs", r.atxs, "accounts", r.accounts)
		}
		return r.write(ctx, b)
	})
	if err != nil {
		return fmt.Errorf("%s: %w", cfg.URI, err)
	}
	deps.Log.Info("checkpoint read; building indexes", "atxs", r.atxs, "accounts", r.accounts)
	preserved, err := r.finish(ctx)
	if err != nil {
		return fmt.Errorf("%s: %w", cfg.URI, err)
	}
	for _, f := range preserved.Failed {
		deps.Log.Warn("preserving ATXs of a local identity failed", "smesher", f.Smesher, "err", f.Err)
	}
	if err := tx.Commit(ctx); err != nil {
		return err
	}
	deps.Log.Info("checkpoint restored", "uri", cfg.URI, "layer", cfg.Layer, "accounts", r.accounts, "atxs", r.atxs,
		"marriages", r.marriages, "preserved", len(preserved.ATXs), "backup", backup+"*")
	return nil
}

// read fails after the last batch, and so before the commit, unless the file is the one that its URL pins.
func read(cfg *Config, file io.Reader, send func(*checkpoint.Batch) error) error {
	expected, err := download.Pinned(cfg.URI)
	if err != nil {
		return err
	}
	hash := sha256.New()
	if err := checkpoint.Read(textfile.NewReader(io.TeeReader(file, hash)), cfg.Layer, send); err != nil {
		return err
	}
	return expected.Match(hash.Sum(nil))
}

// begin archives the old history.
func (r *restore) begin(ctx context.Context, cfg *Config, deps *Deps, backup string) (err error) {
	n := deps.Network
	n.Restored = cfg.Layer
	if err := store.RequireDurable(ctx, r.tx); err != nil {
		return err
	}
	if r.activation, err = activation.BeginRestoreTx(ctx, r.tx, &n, backup+"activation", cfg.PreserveOwn); err != nil {
		return err
	}
	if err := consensus.ClearTx(ctx, r.tx, backup+"consensus"); err != nil {
		return err
	}
	if err := consensus.BeginTx(ctx, r.tx, &n); err != nil {
		return err
	}
	if err := state.ClearTx(ctx, r.tx, backup+"state"); err != nil {
		return err
	}
	if err := state.BeginTx(ctx, r.tx, &n); err != nil {
		return err
	}
	r.build, err = bulk.DropIndexesTx(ctx, r.tx, "state.accounts")
	return err
}

func (r *restore) write(ctx context.Context, b *checkpoint.Batch) error {
	r.atxs += len(b.ATXs)
	r.accounts += len(b.Accounts)
	r.marriages += len(b.Marriages)
	if err := r.activation.Write(ctx, b); err != nil {
		return err
	}
	if err := bulk.UseTx(ctx, r.tx, state.Schema().Name); err != nil {
		return err
	}
	return state.WriteHistoryTx(ctx, r.tx, &state.History{Effects: vm.Effects{Accounts: b.Accounts}})
}

func (r *restore) finish(ctx context.Context) (*checkpoint.Preserved, error) {
	for _, sql := range append(r.build, "ANALYZE state.accounts") {
		if _, err := r.tx.Exec(ctx, sql); err != nil {
			return nil, err
		}
	}
	return r.activation.Finish(ctx)
}
