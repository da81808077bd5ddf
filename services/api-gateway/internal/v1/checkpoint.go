package v1

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store/read/state"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/wire"
)

// errExists means that the operator has the checkpoint already, and may have published
// it.
var errExists = errors.New("there is one of this layer already; remove it to make it anew")

// checkpoint writes the checkpoint of a layer, from one snapshot of the database, and
// opens it. An existing one is never replaced (spec 07 §11.3).
func (a *api) checkpoint(ctx context.Context, layer wire.LayerID, atxs uint32) (*os.File, error) {
	if err := os.MkdirAll(a.CheckpointDir, 0o700); err != nil {
		return nil, err
	}
	path := filepath.Join(a.CheckpointDir, checkpoint.Name(layer))
	if _, err := os.Lstat(path); err == nil {
		return nil, fmt.Errorf("%s: %w", path, errExists)
	}
	file, err := os.CreateTemp(a.CheckpointDir, ".snapshot-*")
	if err != nil {
		return nil, err
	}
	err = a.writeCheckpoint(ctx, file, layer, int(atxs))
	if err == nil {
		err = file.Sync()
	}
	if err == nil {
		err = renameNew(file.Name(), path)
	}
	if err == nil {
		_, err = file.Seek(0, io.SeekStart)
	}
	if err != nil {
		return nil, errors.Join(err, file.Close(), removeIfExists(file.Name()))
	}
	return file, nil
}

// renameNew renames a file but replaces none: if two callers create the same checkpoint,
// one fails.
func renameNew(from, to string) error {
	if err := os.Link(from, to); errors.Is(err, os.ErrExist) {
		return fmt.Errorf("%s: %w", to, errExists)
	} else if err != nil {
		return err
	}
	return os.Remove(from)
}

func removeIfExists(path string) error {
	if err := os.Remove(path); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

func (a *api) writeCheckpoint(ctx context.Context, w io.Writer, layer wire.LayerID, atxs int) error {
	// The transaction is read-only, so a rollback loses nothing.
	tx, err := a.Node.DB.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly})
	if err != nil {
		return fmt.Errorf("begin to read: %w", err)
	}
	defer func() { _ = tx.Rollback(context.WithoutCancel(ctx)) }()
	malicious, err := activation.MaliciousIDs(ctx, tx)
	if err != nil {
		return err
	}
	marriages, err := activation.CheckpointMarriages(ctx, tx)
	if err != nil {
		return err
	}
	return checkpoint.Write(w, layer, atxs, checkpoint.Source{
		ATXs:      activation.CheckpointATXs(ctx, tx),
		Malicious: func(id wire.NodeID) bool { return malicious[id] },
		Versions:  state.CheckpointVersions(ctx, tx, layer),
		Marriages: marriages,
	})
}
