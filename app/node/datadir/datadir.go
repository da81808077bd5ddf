package datadir

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Files in a data directory.
const (
	NetworkFile = "network.json"
	genesisFile = "genesis.json"
	WalletFile  = "wallet.json"
	LogFile     = "smeshery.log"
	lockFile    = "LOCK"
)

// ErrInUse is returned if another process uses the directory.
var ErrInUse = errors.New("another smeshery process is using the data directory")

// Dir is a prepared data directory. It is locked until Close.
type Dir struct {
	Path string
	// Config includes the settings of the directory's network and the coinbase.
	Config     *config.Config
	Identities []keyfile.Identity
	Coinbase   wire.Address
	// New: the directory had no network before.
	New bool
	// Wallet is the path of the directory's wallet; empty if it has none.
	Wallet string

	lock *os.File
}

// In returns the path of a file in the directory.
func (d *Dir) In(name string) string { return filepath.Join(d.Path, name) }

// Close releases the lock.
func (d *Dir) Close() {
	if d.lock != nil {
		_ = hostos.Release(d.lock)
	}
}

func (d *Dir) acquireLock() error {
	// Postgres may run as another user in a subdirectory.
	if err := os.MkdirAll(d.Path, 0o711); err != nil {
		return fmt.Errorf("--data-dir: %w", err)
	}
	f, err := os.OpenFile(d.In(lockFile), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return fmt.Errorf("--data-dir: %w", err)
	}
	if err := hostos.Lock(f); err != nil {
		_ = f.Close()
		return fmt.Errorf("--data-dir %s: %w; stop it, or use another directory", d.Path, ErrInUse)
	}
	d.lock = f
	return nil
}
