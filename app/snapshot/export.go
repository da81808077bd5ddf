package snapshot

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/klauspost/compress/zstd"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/historyfile"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/bulk"
)

// ErrPruned is returned for the export of a node that lacks a part of its history.
var ErrPruned = errors.New(
	"this node has deleted old ballots or ATXs; export from a node that has always run with --retain-epochs 0")

// Export writes the history of a node to a new file in Smeshery's format, from one moment of its database, so the node
// may run. The file is compressed if its name ends with .zst. Export returns the numbers of rows. progress may be nil.
func Export(ctx context.Context, url, path string, progress Progress) (map[history.Kind]int, error) {
	if _, err := os.Lstat(path); err == nil {
		return nil, fmt.Errorf("%s: %w; choose a new file name, or add --for-go-spacemesh to fill an empty state.sql",
			path, fs.ErrExist)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if !strings.HasSuffix(path, ".zst") {
		return export(ctx, url, path, historyfile.WriteSnapshot, progress)
	}
	// SQLite needs a file in which it can seek.
	dir, err := os.MkdirTemp(filepath.Dir(path), filepath.Base(path)+".tmp")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	plain := filepath.Join(dir, databaseFile)
	counts, err := export(ctx, url, plain, historyfile.WriteSnapshot, progress)
	if err != nil {
		return nil, err
	}
	return counts, compress(ctx, plain, path, progress)
}

// ExportForGoSpacemesh is Export into an empty state.sql that go-spacemesh has created. If it fails, that file stays
// empty.
func ExportForGoSpacemesh(ctx context.Context, url, path string, progress Progress) (map[history.Kind]int, error) {
	// Counting the rows of a large history takes minutes, so a wrong file is refused first.
	if err := gospacemesh.CheckEmptyState(ctx, path); err != nil {
		return nil, err
	}
	return export(ctx, url, path, gospacemesh.FillState, progress)
}

// writeFunc writes a history to a file of one format.
type writeFunc func(ctx context.Context, path string, src history.Rows, progress history.Progress) error

// export writes the history as one read-only transaction sees it, if the disk has free space for it.
func export(ctx context.Context, url, path string, write writeFunc, progress Progress) (map[history.Kind]int, error) {
	conn, err := store.Connect(ctx, store.WithUser(url, store.ReaderRole))
	if err != nil {
		return nil, err
	}
	defer func() { _ = conn.Close(context.WithoutCancel(ctx)) }()
	tx, err := conn.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly})
	if err != nil {
		return nil, err
	}
	progress.report("counting rows", 0, 0)
	h, err := openHistory(ctx, tx)
	if err != nil {
		return nil, err
	}
	size, err := store.Query[int64](ctx, tx, statement("history_size")).One()
	if err != nil {
		return nil, err
	}
	if err := requireSpace(filepath.Dir(path), size, "the snapshot"); err != nil {
		return nil, err
	}
	return h.counts, write(ctx, path, h, func(k history.Kind, done int) {
		progress.report("writing "+string(k), int64(done), int64(h.counts[k]))
		if k == history.Marriages {
			progress.report("building indexes", 0, 0) // they follow the last kind
		}
	})
}

// openHistory counts the rows of a database. It refuses a history that is missing, pruned or partly imported.
func openHistory(ctx context.Context, tx pgx.Tx) (*storedHistory, error) {
	if err := store.CheckAll(ctx, tx, node.Schemas()...); err != nil {
		return nil, err
	}
	if err := bulk.CheckComplete(ctx, tx); err != nil {
		return nil, err
	}
	atxs, err := activation.Pruned(ctx, tx, 0)
	if err != nil {
		return nil, err
	}
	if ballots, err := consensus.Pruned(ctx, tx, 0); err != nil || atxs || ballots {
		return nil, cmp.Or(err, ErrPruned)
	}
	genesis, found, err := state.ReadGenesis(ctx, tx)
	if err == nil && !found {
		err = errors.New("the database has no history: no node has run on it")
	}
	if err != nil {
		return nil, err
	}
	counts, err := store.Map[history.Kind, int](ctx, tx, statement("counts"))
	if err != nil {
		return nil, err
	}
	h := &storedHistory{tx: tx, restored: genesis.Restored, counts: counts}
	_, err = tx.Exec(ctx, statement("prepare_export"))
	return h, err
}

func compress(ctx context.Context, from, to string, progress Progress) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	file, err := in.Stat()
	if err != nil {
		return err
	}
	return atomicfile.ReplaceWith(to, 0o644, func(f *os.File) ([]byte, error) {
		guarded := &spaceGuard{file: f, dir: filepath.Dir(to)}
		out, err := zstd.NewWriter(guarded, zstd.WithEncoderLevel(zstd.SpeedFastest))
		if err != nil {
			return nil, err
		}
		_, err = io.Copy(out, &meter{ctx, in, progress, Compressing, 0, file.Size()})
		return nil, errors.Join(err, out.Close())
	})
}
