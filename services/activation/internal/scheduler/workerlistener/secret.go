package workerlistener

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
)

const (
	// secretFile has the secret of a node that is configured with none.
	secretFile = "ca.secret"
	caPurpose  = "smeshery workers"
	// secretInterval is how often the secret is read.
	secretInterval = 5 * time.Second
)

// prepareDir creates the directory, and a secret unless one is configured.
func (l *Listener) prepareDir() error {
	if err := os.MkdirAll(l.cfg.Dir, 0o700); err != nil {
		return err
	}
	if l.secret != "" {
		return nil
	}
	l.secret = keyfile.TransferSecret(filepath.Join(l.cfg.Dir, secretFile))
	if _, err := os.Stat(string(l.secret)); err == nil { // a start must not need a writable disk
		return nil
	}
	return l.secret.Create()
}

// followSecret changes the CA whenever the secret changes, until ctx ends.
func (l *Listener) followSecret(ctx context.Context) {
	for actor.Sleep(ctx, secretInterval) == nil {
		health.Report(ctx, l.deps.Log, "updating the CA of workers", l.updateCA(), "path", string(l.secret))
	}
}

func (l *Listener) updateCA() error {
	seed, err := l.secret.DeriveKey(caPurpose)
	if err != nil {
		return err
	}
	changed, err := l.registry.SetCA(seed)
	if changed {
		l.deps.Log.Info("CA of workers replaced")
	}
	return err
}
