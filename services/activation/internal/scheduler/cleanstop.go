package scheduler

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

// A private Postgres restarts with its node, which would withdraw all confirmations at each reboot. So a node that
// stops cleanly writes a file beside the database, describes it in the database, and removes it at its next start.
// After a restore the file is missing, is another one, or is a copy.

const (
	cleanStopFile = "clean-stop"
	// maxCleanStop is how long the file counts. A snapshot of the whole volume differs from it only by its age.
	maxCleanStop = time.Hour
	// cleanStopTimeout bounds how long a stop waits for the database.
	cleanStopTimeout = 2 * time.Second
)

func (s *Scheduler) cleanStopPath() string {
	return filepath.Join(filepath.Dir(s.cfg.DatabaseDir), cleanStopFile)
}

// checkConfirmations withdraws the stored confirmations, unless the database is the one in which they were given.
func (s *Scheduler) checkConfirmations(ctx context.Context) error {
	if s.cfg.DatabaseDir == "" {
		return s.tasks.WithdrawRestored(ctx)
	}
	evidence, err := s.describeCleanStop(ctx)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		s.deps.Log.Warn("the record of the last stop cannot be read", "err", err)
	}
	if os.Remove(s.cleanStopPath()) != nil {
		evidence = "" // a file that stays would vouch for this state of the database again
	}
	return s.tasks.ResumeAfterCleanStop(ctx, evidence)
}

// recordCleanStop must follow the last request of an operator.
func (s *Scheduler) recordCleanStop(ctx context.Context) {
	if s.cfg.DatabaseDir == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, cleanStopTimeout)
	defer cancel()
	if err := s.writeCleanStop(ctx); err != nil {
		s.deps.Log.Info("stop not recorded; the next start withdraws open confirmations", "reason", err)
	}
}

func (s *Scheduler) writeCleanStop(ctx context.Context) error {
	if err := atomicfile.Replace(s.cleanStopPath(), []byte(rand.Text()), 0o600); err != nil {
		return err
	}
	evidence, err := s.describeCleanStop(ctx)
	if err != nil {
		return err
	}
	return s.tasks.StoreCleanStop(ctx, evidence)
}

// describeCleanStop returns a text that differs for any copy of the file or of the database. It is empty if the file is
// too old, or if the system does not tell a file from its copy.
func (s *Scheduler) describeCleanStop(ctx context.Context) (string, error) {
	path := s.cleanStopPath()
	info, err := os.Stat(path)
	if err != nil || time.Since(info.ModTime()).Abs() > maxCleanStop {
		return "", err
	}
	content, contentErr := os.ReadFile(path)
	file, fileErr := journal.Place(path)
	dir, dirErr := journal.Place(s.cfg.DatabaseDir)
	database, databaseErr := store.Place(ctx, s.deps.DB)
	if err := errors.Join(contentErr, fileErr, dirErr, databaseErr); err != nil || file == "" {
		return "", err
	}
	return fmt.Sprintf("%x in %s; %s in %s; machine %s", content, file, database, dir, journal.Machine()), nil
}
