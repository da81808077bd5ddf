package snapshot

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/historyfile"
	"github.com/smeshery/smeshery/internal/platform/download"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/bulk"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
)

// Options configure an import.
type Options struct {
	// Database is a URL with the credentials of the database's owner.
	Database string
	// DatabaseDir is on the file system of the database; empty if that is on another machine.
	DatabaseDir string
	// WorkDir is for the download and the decompressed file. They are deleted when the import has finished.
	WorkDir string
	Network network.Params
	// SHA256 is the Checksum that the file must have. It is optional, except for a download over plain http.
	SHA256 download.Checksum
	// Sample is the number of ATXs, and of ballots, whose signatures are verified.
	Sample int
	// Pow verifies proofs of work; nil is a new RandomX.
	Pow post.PowHasher
	// Progress may be nil.
	Progress Progress
}

// Import checks a snapshot and loads it. from is a path or an http(s) URL. The error is ErrHistory, before anything is
// downloaded, if the node has one.
func Import(ctx context.Context, from string, o Options) (*Report, error) {
	s, err := connect(ctx, o.Database, o.Progress)
	if err != nil {
		return nil, err
	}
	defer s.close(ctx)
	w := newWorkspace(o.WorkDir, from, o.Progress)
	defer w.close()
	// The download takes hours. A node that started meanwhile would get a history of its own.
	if err := s.claim(ctx, o.Network.Genesis); err != nil {
		hasLeftovers := errors.Is(err, ErrHistory) && w.has(lockFile)
		if hasLeftovers && w.open() == nil {
			err = errors.Join(err, w.remove()) // an import was killed at its very end
		}
		return nil, err
	}
	path, err := w.obtain(ctx, from, o.SHA256)
	if err != nil {
		return nil, s.fail(ctx, err)
	}
	report, err := s.importFile(ctx, path, &o)
	switch {
	case err == nil:
		report.SHA256 = w.sum
		return report, w.remove()
	case path != from && !isURL(from) && isRefusal(ctx, err): // the user still has the file
		err = errors.Join(err, w.remove())
	case path != from:
		err = fmt.Errorf("%w\nthe next attempt will use the copy in %s; delete it to fetch the file again", err, w.dir)
	}
	return nil, s.fail(ctx, err)
}

// isRefusal reports whether an import has failed for another reason than an interruption, the download or disk space.
func isRefusal(ctx context.Context, cause error) bool {
	return ctx.Err() == nil && !errors.Is(cause, errDownload) && !errors.Is(cause, ErrSpace)
}

// fail removes the mark if a snapshot was refused before any row was loaded. Otherwise it adds to the error that the
// node does not start, and what to do.
func (s *session) fail(ctx context.Context, cause error) error {
	if isRefusal(ctx, cause) {
		loading, err := store.Query[bool](ctx, s, statement("loading")).One()
		if err == nil && !loading {
			if _, err := s.Exec(ctx, statement("unmark")); err == nil {
				return cause
			}
		}
	}
	return fmt.Errorf("%w\nthe node does not start: %w", cause, bulk.ErrIncomplete)
}

// importFile checks the network of a SQLite file, a sample of its objects, and the free space. Then it loads it.
func (s *session) importFile(ctx context.Context, path string, o *Options) (*Report, error) {
	o.Progress.report("counting rows", 0, 0)
	src, err := historyfile.OpenSnapshot(ctx, path, o.Network)
	if err != nil {
		return nil, err
	}
	defer src.Close()
	if err := checkAccounts(ctx, src); err != nil {
		return nil, err
	}
	sampled, err := checkSample(ctx, src, o.Sample, o.Progress)
	if err != nil {
		return nil, err
	}
	if err := checkProofs(ctx, src, o.Pow, o.Sample/proofCost); err != nil {
		return nil, err
	}
	if err := s.checkSpace(ctx, src, o.DatabaseDir); err != nil {
		return nil, err
	}
	report, err := s.load(ctx, src)
	if err != nil {
		return nil, err
	}
	report.ATXs = sampled.atxs
	report.Ballots = sampled.ballots
	return report, nil
}

// maxWAL is the most that a private Postgres keeps of its write-ahead log.
const maxWAL = 4 << 30

// spacePercent returns the free space that the database needs for its rows, its indexes and their sorting, in percent
// of the file's size. Smeshery's format is the smaller file for the same history.
func spacePercent(format history.Format) int64 {
	if format == history.Smeshery {
		return 175
	}
	return 125
}

// checkSpace estimates from the size of a snapshot whether its rows, their indexes and the log fit into dir.
func (s *session) checkSpace(ctx context.Context, src *historyfile.Snapshot, dir string) error {
	file, err := os.Stat(src.Name())
	if err != nil || dir == "" {
		return err
	}
	loaded, err := store.Query[int64](ctx, s, statement("database_size")).One()
	if err != nil {
		return err
	}
	rows := max(0, file.Size()*spacePercent(src.Format())/100-loaded)
	return requireSpace(dir, rows+min(file.Size(), max(0, maxWAL-loaded)), "the database")
}

// ErrSpace is returned before a disk is full.
var ErrSpace = errors.New("not enough disk space")

// reserve is the space that must remain free, for Postgres and everything else on the disk.
const reserve = 64 << 20

func requireSpace(dir string, needed int64, what string) error {
	if free, _, err := hostos.Space(dir); err == nil && free < uint64(needed)+reserve {
		return fmt.Errorf("%w in %s: %s needs about %d MiB more, and %d MiB are free",
			ErrSpace, dir, what, needed>>20+reserve>>20, free>>20)
	}
	return nil // not every system reports its free space
}
