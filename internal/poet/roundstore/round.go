package roundstore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	layerFile = "layer.bin"
	workFile  = "work.bin"
	proofFile = "proof.bin"
	nodeSize  = int64(len(poet.Node{}))
)

// Errors of opening a round.
var (
	// ErrLost means that files are damaged or do not match the checkpoint.
	ErrLost = errors.New("round is lost")
	// ErrOtherRound means that the directory has a round with another statement.
	ErrOtherRound = errors.New("directory holds another round")
)

// Config configures a round.
type Config struct {
	// Statement is the membership root of the closed round.
	Statement []byte
	// StoredLayer is used when the work starts; a resumed round has the layer in its files.
	StoredLayer uint8
	// SecurityParam is the number of leaves that the proof opens, and the minimum
	// number of leaves; poet.SecurityParam if it is 0.
	SecurityParam int
	// CheckpointEvery is the number of leaves between checkpoints, by default 2^20,
	// which takes more than ten seconds.
	CheckpointEvery uint64
	// Batch is the number of leaves between checks of the time, by default 64, which
	// takes about a millisecond.
	Batch uint64
}

func (c Config) withDefaults() Config {
	if c.SecurityParam == 0 {
		c.SecurityParam = poet.SecurityParam
	}
	if c.CheckpointEvery == 0 {
		c.CheckpointEvery = 1 << 20
	}
	if c.Batch == 0 {
		c.Batch = 64
	}
	return c
}

// Round is the sequential work of a round. It must be used by one goroutine at a time.
type Round struct {
	cfg   Config
	dir   FS
	layer File
	work  *poet.Work
	// written is the number of stored nodes in the file; pending has those that are not written
	// yet.
	written uint64
	pending []byte
	saved   uint64
	proof   *wire.PoetProof
}

// Open starts a round or resumes it at its last checkpoint. The errors are ErrLost and
// ErrOtherRound, or come from the file system.
func Open(dir FS, cfg Config) (*Round, error) {
	r := &Round{cfg: cfg.withDefaults(), dir: dir}
	checkpoint, err := r.lastCheckpoint()
	if err != nil {
		return nil, err
	}
	if r.work, err = poet.ResumeWork(checkpoint); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrLost, err)
	}
	if r.proof, err = loadProof(dir); err != nil {
		return nil, err
	}
	if err := r.openLayer(checkpoint.StoredNodes()); err != nil {
		return nil, err
	}
	r.saved = checkpoint.Leaves
	return r, nil
}

func (r *Round) lastCheckpoint() (poet.Checkpoint, error) {
	sealed, err := r.dir.ReadFile(workFile)
	if errors.Is(err, fs.ErrNotExist) {
		return poet.Checkpoint{Statement: r.cfg.Statement, StoredLayer: r.cfg.StoredLayer}, nil
	}
	if err != nil {
		return poet.Checkpoint{}, err
	}
	checkpoint, err := poet.OpenCheckpoint(sealed)
	if err != nil {
		return poet.Checkpoint{}, fmt.Errorf("%w: %w", ErrLost, err)
	}
	if !bytes.Equal(checkpoint.Statement, r.cfg.Statement) {
		return poet.Checkpoint{}, ErrOtherRound
	}
	return checkpoint, nil
}

// openLayer opens the layer file and removes nodes after the checkpoint.
func (r *Round) openLayer(nodes uint64) error {
	f, err := r.dir.Open(layerFile)
	if err != nil {
		return err
	}
	if err := r.trimLayer(f, int64(nodes)*nodeSize); err != nil {
		return errors.Join(err, f.Close())
	}
	r.layer = f
	r.written = nodes
	return nil
}

// trimLayer cuts the layer file to the size that the checkpoint expects. It fails with ErrLost if the file is shorter.
func (r *Round) trimLayer(f File, expected int64) error {
	size, err := f.Size()
	if err != nil {
		return err
	}
	if size < expected {
		return fmt.Errorf("%w: got %d bytes of stored nodes, expected %d", ErrLost, size, expected)
	}
	if size > expected {
		if err := f.Truncate(expected); err != nil {
			return err
		}
	}
	return r.dir.Sync()
}

// Leaves returns the number of leaves.
func (r *Round) Leaves() uint64 { return r.work.Leaves() }

// Work adds leaves until over reports that the round's time is up and there are enough
// for a proof, at least one batch (spec 03 §3.5). Then it writes a checkpoint and
// returns nil. When the context ends, it writes a checkpoint and returns the context's
// error.
func (r *Round) Work(ctx context.Context, over func() bool) error {
	for {
		batch := min(r.cfg.Batch, r.saved+r.cfg.CheckpointEvery-r.work.Leaves())
		r.pending = r.work.Advance(batch, r.pending)
		if err := ctx.Err(); err != nil {
			return errors.Join(err, r.Checkpoint())
		}
		if r.work.Leaves() >= uint64(r.cfg.SecurityParam) && over() {
			return r.Checkpoint()
		}
		if r.work.Leaves() >= r.saved+r.cfg.CheckpointEvery {
			if err := r.Checkpoint(); err != nil {
				return err
			}
		}
	}
}

// Checkpoint stores all work so far durably. Errors come from the file system.
func (r *Round) Checkpoint() error {
	if len(r.pending) > 0 {
		if _, err := r.layer.WriteAt(r.pending, int64(r.written)*nodeSize); err != nil {
			return err
		}
		if err := r.layer.Sync(); err != nil {
			return err
		}
		r.written += uint64(int64(len(r.pending)) / nodeSize)
		r.pending = r.pending[:0]
	}
	checkpoint := r.work.Checkpoint()
	sealed, err := checkpoint.Seal()
	if err != nil {
		return err
	}
	if err := replace(r.dir, workFile, sealed); err != nil {
		return err
	}
	r.saved = checkpoint.Leaves
	return nil
}

// Close closes the files without a checkpoint.
func (r *Round) Close() error { return r.layer.Close() }

// Discard deletes the round after its proof was delivered. The proof is deleted last,
// so that a crash does not restart the round, and the checkpoint first, because it
// refers to the layer.
func (r *Round) Discard() error {
	err := r.Close()
	for _, name := range []string{workFile, layerFile, proofFile} {
		err = errors.Join(err, r.dir.Remove(name), r.dir.Sync())
	}
	return err
}
