package datadir

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wallet"
	"github.com/smeshery/smeshery/services/activation"
)

// preparation is the state of Prepare.
type preparation struct {
	*Dir
	now    time.Time
	random io.Reader
	// secrets are the secrets of a new wallet; nil if none is to be written.
	secrets *wallet.Secrets
	checks  []func(*config.Config) error
	// created are new identities, to be written.
	created []keyfile.Identity
}

// Prepare opens and locks the data directory of a configuration, or creates it. Invalid
// settings are returned as config.Problems. checks are called with the complete settings
// before anything is written.
func Prepare(
	cfg *config.Config, now time.Time, random io.Reader, checks ...func(*config.Config) error,
) (_ *Dir, err error) {
	path := cfg.Main.DataFolder
	p := &preparation{Dir: &Dir{Path: path, Config: new(*cfg)}, now: now, random: random, checks: checks}
	defer func() {
		if err != nil {
			p.Close()
		}
	}()
	if err := Check(path); err != nil {
		return nil, err
	}
	for _, step := range []func() error{p.acquireLock, p.network, p.coinbase, p.identities, p.check, p.write} {
		if err := step(); err != nil {
			return nil, p.unreadable(err)
		}
	}
	return p.Dir, nil
}

func (p *preparation) check() error {
	if err := p.Config.Check(); err != nil {
		return err
	}
	p.Coinbase, _ = address.Parse(p.Config.Main.NetworkHRP, p.Config.Smeshing.Coinbase) // it is valid or empty
	for _, check := range p.checks {
		if err := check(p.Config); err != nil {
			return err
		}
	}
	return nil
}

// write writes the new wallet, the new keys and the network's settings.
func (p *preparation) write() error {
	if p.secrets != nil {
		if err := SaveWallet(p.Wallet, p.secrets, "", p.now, p.random); err != nil {
			return err
		}
	}
	if err := activation.RecordGenerated(context.Background(), p.In(keyfile.Dir), p.created...); err != nil {
		return err
	}
	for _, f := range p.created {
		if err := keyfile.Store(p.In(keyfile.Dir), f); err != nil {
			return fmt.Errorf("identity %s: %w", f.Name, err)
		}
	}
	raw, err := p.Config.SaveNetwork()
	if err != nil {
		return err
	}
	if err := os.Remove(p.In(stoppedFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return atomicfile.Replace(p.In(NetworkFile), raw, 0o600)
}
