package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/historyfile"
	"github.com/smeshery/smeshery/app/snapshot"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/bulk"
	"github.com/smeshery/smeshery/services/activation"
)

// load writes the past into the database, and the keys of the local identities into the node's directory. It resumes
// after an interruption.
func (r *run) load(ctx context.Context) error {
	r.Progress("loading %s ATXs and %s ballots", countText(r.history.Count(history.ATXs)),
		countText(r.history.Count(history.Ballots)))
	began := time.Now()
	if _, err := snapshot.Load(ctx, r.adminURL(), r.history, r.everyMinute()); err != nil {
		return fmt.Errorf("load the history: %w", err)
	}
	took := time.Since(began)
	if err := r.storeKeys(ctx); err != nil {
		return fmt.Errorf("keys of the local identities: %w", err)
	}
	r.plan.Loaded = took
	return r.plan.save(r.Dir)
}

// packATXs does what a node does in its first minutes.
func (r *run) packATXs(ctx context.Context) error {
	conn, err := store.Connect(ctx, r.adminURL())
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	return store.InTx(ctx, conn, func(tx pgx.Tx) error {
		if err := bulk.UseTx(ctx, tx, activation.Schema().Name); err != nil {
			return err
		}
		return activation.PackChunksTx(ctx, tx)
	})
}

// everyMinute returns a progress that reports the start of each step, and then a line a minute.
func (r *run) everyMinute() snapshot.Progress {
	var last string
	var shown time.Time
	return func(step string, done, total int64) {
		if step != last || time.Since(shown) >= time.Minute {
			last = step
			shown = time.Now()
			r.Progress("%s: %s of %s", step, countText(int(done)), countText(int(total)))
		}
	}
}

func (r *run) storeKeys(ctx context.Context) error {
	var identities []keyfile.Identity
	for i, key := range r.history.LocalKeys() {
		identities = append(identities, keyfile.Identity{Name: identityName(i), Key: key})
	}
	dir := r.in(nodeDir, keyfile.Dir)
	if err := errors.Join(os.RemoveAll(dir), activation.RecordGenerated(ctx, dir, identities...)); err != nil {
		return err
	}
	for _, identity := range identities {
		if err := keyfile.Store(dir, identity); err != nil {
			return err
		}
	}
	return nil
}

func identityName(i int) string { return fmt.Sprintf("bench-%d.key", i) }

// WriteSnapshot writes the past of a history as a snapshot, and the settings of its network to the same path with the
// suffix .json.
func WriteSnapshot(ctx context.Context, o Options, path string) (err error) {
	r := &run{Options: o}
	defer func() { err = errors.Join(err, r.close(ctx)) }()
	err = r.open(ctx, func() error { return requireSpace(r.Dir, countATXs(r.plan.History)*tableBytes, "this size") })
	if err != nil {
		return err
	}
	if err := r.prepareFile(path); err != nil {
		return err
	}
	if err := historyfile.WriteSnapshot(ctx, path, r.history, nil); err != nil {
		return err
	}
	return writeJSON(path+".json", r.plan.network(r.plan.Size.LayerDuration))
}

// prepareFile checks that there is free space for a file with the history, and announces that it is written.
func (r *run) prepareFile(path string) error {
	if err := requireSpace(filepath.Dir(path), databaseBytes(r.plan.History), filepath.Base(path)); err != nil {
		return err
	}
	r.Progress("writing %s", path)
	return nil
}
