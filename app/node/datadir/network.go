package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/literal"
	"github.com/smeshery/smeshery/internal/platform/textfile"
)

// stoppedFile has the time at which the node stopped. It does not exist while the node runs, nor
// after a crash.
const stoppedFile = "stopped"

// Resume returns the configuration with which a node would resume its data directory; see
// config.Config.Resume. It changes nothing. The error is fs.ErrNotExist for a new directory.
func Resume(cfg *config.Config, now time.Time) (*config.Config, error) {
	path := filepath.Join(cfg.Main.DataFolder, NetworkFile)
	raw, err := textfile.Read(path, textfile.Large)
	if err != nil {
		return nil, err
	}
	cfg, err = cfg.Resume(raw, reached(cfg.Main.DataFolder, now))
	if err != nil && !errors.As(err, new(config.Problems)) {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return cfg, err
}

// Exists reports whether a directory is the data directory of a Smeshery node, and so belongs to a network. A directory
// that this user may not enter counts as one.
func Exists(dir string) bool {
	if _, err := os.Stat(dir); err != nil {
		return false
	}
	return !isGoSpacemesh(dir) && slices.ContainsFunc([]string{NetworkFile, genesisFile}, func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil || errors.Is(err, fs.ErrPermission)
	})
}

// Pin binds a directory in which no node has run to the network of the identities that it has received, so that the
// first start refuses other parameters too. A node without that directory is left to its database.
func Pin(cfg *config.Config) error {
	raw, err := cfg.SaveNetwork()
	if err == nil {
		err = atomicfile.Create(filepath.Join(cfg.Main.DataFolder, NetworkFile), raw, 0o600)
	}
	if errors.Is(err, fs.ErrExist) || errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// reached returns the time after which a directory has no history.
func reached(dir string, now time.Time) time.Time {
	// Without the file, the node may have run until now.
	raw, _ := textfile.Read(filepath.Join(dir, stoppedFile), textfile.Small)
	if stopped, err := literal.Time(string(raw)); err == nil {
		return stopped
	}
	return now
}

// MarkStopped records that the node has stopped, so that its next start still accepts an upgrade
// that the network makes in the meantime.
func (d *Dir) MarkStopped(now time.Time) error {
	return atomicfile.Replace(d.In(stoppedFile), []byte(now.UTC().Format(time.RFC3339Nano)+"\n"), 0o600)
}

// HRP returns the address prefix of a directory's network; empty if the directory has none.
func HRP(dir string) string {
	raw, err := textfile.Read(filepath.Join(dir, NetworkFile), textfile.Large)
	if err != nil {
		return ""
	}
	cfg, _, err := config.Resolve(config.Input{File: raw})
	if err != nil {
		return ""
	}
	return cfg.Main.NetworkHRP
}
