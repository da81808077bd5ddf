package keys

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/config"
	"github.com/smeshery/smeshery/services/activation/internal/keys/backups"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/keys/transfer"
	"github.com/smeshery/smeshery/services/activation/internal/metrics"
)

// Deps are the dependencies of a Keyring; all but Registry are required.
type Deps struct {
	DB       *store.DB
	Bus      *bus.Conn
	Log      *slog.Logger
	Registry prometheus.Registerer
	Metrics  *metrics.Metrics
	Now      func() time.Time
	// HasCurrentATXs reports whether the node is synced, has the ATXs of the current epoch, and receives gossip.
	HasCurrentATXs func() bool
	// HasEvidence is guard.Deps.HasEvidence.
	HasEvidence func(signing.Reason) bool
	// CannotWork returns why another replica would probably do better with all identities.
	CannotWork   func() error
	NotifyOutbox func()
}

// Keyring has the keys of the local identities, and signs for those whose leases its Holder has
// acquired. It is safe for concurrent use.
type Keyring struct {
	cfg      *config.Config
	deps     Deps
	guard    *guard.Guard
	leases   *lease.Holder
	changes  leaseChanges
	transfer transfer.Transfer
	backups  *backups.Writer
	files    *fileWatch

	mu    sync.Mutex
	names map[wire.NodeID]string // of key files
}

// NewKeyring returns a Keyring without keys; it does no I/O.
func NewKeyring(cfg *config.Config, deps Deps) (*Keyring, error) {
	k := &Keyring{cfg: cfg, deps: deps, names: make(map[wire.NodeID]string)}
	k.files = newFileWatch(cfg.Identities, deps.Registry)
	var err error
	k.leases, err = lease.New(deps.DB, lease.Config{
		Process: cfg.Process, Registry: deps.Registry,
		Changed: func(c lease.Change) {
			k.changes.add(c)
			k.changes.added.Notify()
		},
	}, deps.Log)
	if err != nil {
		return nil, err
	}
	k.guard = guard.New(
		guard.Config{Network: cfg.Network, Keys: cfg.Identities, DatabaseDir: cfg.DatabaseDir, Bus: cfg.Bus},
		guard.Deps{
			DB: deps.DB, Terms: k.leases, Log: deps.Log, Metrics: deps.Metrics, Now: deps.Now,
			NotifyOutbox: deps.NotifyOutbox, HasEvidence: deps.HasEvidence,
		})
	k.transfer = transfer.Transfer{DB: deps.DB, Guard: k.guard, Network: &cfg.Network, Keys: cfg.Identities}
	k.backups, err = backups.New(backups.Config{
		Backup: cfg.Backup, Replica: cfg.Replica, Transfer: k.transfer, Log: deps.Log, Now: deps.Now,
	})
	return k, err
}

// Load reads the key files.
func (k *Keyring) Load() error {
	if k.cfg.Identities == "" {
		return nil
	}
	files, err := keyfile.Load(k.cfg.Identities)
	if err != nil && !errors.Is(err, keyfile.ErrNoKeys) {
		return err
	}
	k.add(files...)
	return nil
}

func (k *Keyring) add(files ...keyfile.Identity) {
	k.mu.Lock()
	defer k.mu.Unlock()
	var added []signing.Key
	for _, file := range files {
		k.names[file.Key.NodeID()] = file.Name
		if !k.HasKey(file.Key.NodeID()) {
			added = append(added, file.Key)
		}
	}
	if len(added) > 0 { // Add copies all keys
		k.guard.Add(added...)
	}
}

// HolderID names the heartbeat of this process.
func (k *Keyring) HolderID() string { return k.leases.ID() }

// HasKey reports whether this process has the identity's key, with or without its lease.
func (k *Keyring) HasKey(id wire.NodeID) bool { return k.guard.HasKey(id) }

// All returns the identities whose keys this process has, in no order.
func (k *Keyring) All() []wire.NodeID { return k.guard.All() }

// Name returns the name of an identity's key file.
func (k *Keyring) Name(id wire.NodeID) string {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.names[id]
}

// Terms returns the identities that may sign now, with the terms of their leases.
func (k *Keyring) Terms() map[wire.NodeID]lease.Term { return k.guard.Terms() }

// Sign passes items to the guard, and returns a result for each.
func (k *Keyring) Sign(ctx context.Context, items []guard.Item) ([]guard.SignResult, error) {
	return k.guard.Sign(ctx, items)
}
