package v1

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/wire"
)

// errExists means that the operator has the checkpoint already, and may have published
// it.
var errExists = errors.New("a checkpoint for this layer already exists; remove it to create it again")

// checkpoint writes the checkpoint of a layer to a file, from one snapshot of the database, and passes the file to
// send while it grows. A slow client therefore does not prolong the transaction. An existing checkpoint is never
// replaced (spec 07 §11.3).
func (a *api) checkpoint(ctx context.Context, layer wire.LayerID, atxs uint32, send func(io.Reader) error) error {
	if err := os.MkdirAll(a.CheckpointDir, 0o700); err != nil {
		return err
	}
	path := filepath.Join(a.CheckpointDir, checkpoint.Name(layer))
	if _, err := os.Lstat(path); err == nil {
		return fmt.Errorf("%s: %w", path, errExists)
	}
	file, err := os.CreateTemp(a.CheckpointDir, ".snapshot-*")
	if err != nil {
		return err
	}
	tailed := &tailedFile{file: file, grown: make(chan struct{}, 1)}
	group, writing := actor.NewGroup(ctx)
	group.Go(func() error {
		defer close(tailed.grown)
		tailed.err = a.saveCheckpoint(writing, tailed, path, layer, int(atxs)) // send gets this error when it reads
		return nil
	})
	err = send(bufio.NewReaderSize(tailed, 1<<16))
	group.Stop()
	return errors.Join(err, file.Close(), removeIfExists(file.Name()))
}

// tailedFile is a file that one goroutine writes and another reads.
type tailedFile struct {
	file *os.File
	read int64
	// grown is notified after each write, and closed after the last. Then err is the writer's error.
	grown chan struct{}
	err   error
}

// Write implements io.Writer.
func (g *tailedFile) Write(p []byte) (int, error) {
	n, err := g.file.Write(p)
	select {
	case g.grown <- struct{}{}:
	default:
	}
	return n, err
}

// Read implements io.Reader. At the end of the file it waits for the writer.
func (g *tailedFile) Read(p []byte) (int, error) {
	writing := true
	for {
		n, err := g.file.ReadAt(p, g.read)
		g.read += int64(n)
		if n > 0 {
			return n, nil
		}
		if !writing || !errors.Is(err, io.EOF) {
			return 0, err
		}
		_, writing = <-g.grown // the writer closes the channel when it has ended
		if !writing && g.err != nil {
			return 0, g.err
		}
	}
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

// saveCheckpoint fills a temporary file, and gives it its final path once it is durable.
func (a *api) saveCheckpoint(ctx context.Context, tailed *tailedFile, path string, layer wire.LayerID, atxs int) error {
	if err := a.writeCheckpoint(ctx, tailed, layer, atxs); err != nil {
		return err
	}
	if err := tailed.file.Sync(); err != nil {
		return err
	}
	return renameNew(tailed.file.Name(), path)
}

// writeCheckpoint encodes the checkpoint of a layer, from one snapshot of the database.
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
