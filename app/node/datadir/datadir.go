package datadir

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wallet"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
)

// Files in a data directory.
const (
	NetworkFile = "network.json"
	genesisFile = "genesis.json"
	WalletFile  = "wallet.json"
	LogFile     = "smeshery.log"
	lockFile    = "LOCK"
)

// The time from now to the genesis of a new network: default and maximum.
const (
	genesisDelay    = 10 * time.Second
	maxGenesisDelay = 24 * time.Hour
)

// maxGenesisAge is how long ago a new network may have begun. Scripts for go-spacemesh give the time at which they run.
const maxGenesisAge = 10 * time.Minute

// maxSkippedLayers is half of the layers that the database can number. By default they are 204 years.
const maxSkippedLayers = 1 << 30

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

func (p *preparation) acquireLock() error {
	// Postgres may run as another user in a subdirectory.
	if err := os.MkdirAll(p.Path, 0o711); err != nil {
		return fmt.Errorf("--data-dir: %w", err)
	}
	f, err := os.OpenFile(p.In(lockFile), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return fmt.Errorf("--data-dir: %w", err)
	}
	if err := hostos.Lock(f); err != nil {
		_ = f.Close()
		return fmt.Errorf("--data-dir %s: %w; stop it, or use another directory", p.Path, ErrInUse)
	}
	p.lock = f
	return nil
}

// network loads the settings of the directory's network, or creates a network.
func (p *preparation) network() error {
	if resumed, err := Resume(p.Config, p.now); !errors.Is(err, fs.ErrNotExist) {
		p.Config = resumed
		return err
	}
	p.New = true
	if !p.Config.Main.Standalone {
		return p.checkNetworkWithPeers()
	}
	if _, err := os.Stat(p.In(genesisFile)); err == nil {
		return fmt.Errorf("--data-dir %s: it has a %s but no %s, so it belongs to another node or to a replay; "+
			"use another directory",
			p.Path, genesisFile, NetworkFile)
	}
	genesis := p.now.Add(genesisDelay).Truncate(time.Second).UTC()
	switch restores := p.Config.Recovery.URI != ""; {
	case p.Config.IsSet("genesis.genesis-time"):
		return p.checkGenesisTime(genesis, restores)
	case restores:
		return config.Problems{{Path: "genesis.genesis-time",
			Text: fmt.Sprintf("missing: a checkpoint does not include the genesis time; set the network parameters, "+
				"or copy the %s from one of the network's nodes to %s", NetworkFile, p.Path)}}
	}
	p.Config.Genesis.Time = genesis
	return nil
}

// checkNetworkWithPeers checks the parameters of a network that has other nodes.
func (p *preparation) checkNetworkWithPeers() error {
	if p.Config.Genesis.Time.IsZero() {
		return config.Problems{
			{Path: "genesis.genesis-time", Text: "missing: it identifies the network, so it must be the same on all " +
				"nodes"},
		}
	}
	return nil
}

// checkGenesisTime validates the configured genesis time of a new directory. It must not be
// long past unless the network is restored from a checkpoint, or can skip the missed layers.
func (p *preparation) checkGenesisTime(example time.Time, restores bool) error {
	// With other extra data, an old genesis may belong to a network with peers, in which our signatures would be valid.
	hasStandaloneGenesis := p.Config.Genesis.ExtraData == network.Standalone().Genesis.ExtraData
	hasLayersLeft := p.now.Sub(p.Config.Genesis.Time)/maxSkippedLayers < p.Config.Main.LayerDuration
	skipsMissedLayers := hasStandaloneGenesis && hasLayersLeft && p.Config.Smeshery.Database == ""
	mayBeOld := restores || skipsMissedLayers
	var text string
	switch t := p.Config.Genesis.Time; {
	case mayBeOld && t.Before(p.now):
		return nil
	case t.Before(p.now.Add(-maxGenesisAge)):
		text = fmt.Sprintf("%s is in the past; for a new network it must be now or later, such as %s; "+
			"to join an existing network from a checkpoint, use --recovery-uri", t.Format(time.RFC3339),
			example.Format(time.RFC3339))
	case t.After(p.now.Add(maxGenesisDelay)):
		text = fmt.Sprintf("%s is more than %v away; omit it to start now",
			t.Format(time.RFC3339), maxGenesisDelay)
	default:
		return nil
	}
	return config.Problems{{Path: "genesis.genesis-time", Text: text}}
}

// coinbase creates a wallet for a standalone network, if no coinbase is configured or saved. Other nodes get none:
// their identities must wait for a coinbase, and not earn into a wallet that nobody backs up.
func (p *preparation) coinbase() error {
	if _, err := os.Stat(p.In(WalletFile)); err == nil {
		p.Wallet = p.In(WalletFile)
	}
	if p.Config.Smeshing.Coinbase != "" || !p.Config.Main.Standalone {
		return nil
	}
	secrets, err := p.wallet()
	if err != nil {
		return err
	}
	account, err := secrets.Accounts[0].Address()
	if err != nil {
		return err
	}
	p.Config.Smeshing.Coinbase = address.Text(p.Config.Main.NetworkHRP, account)
	return nil
}

// wallet opens the wallet of an interrupted first start, or creates one.
func (p *preparation) wallet() (*wallet.Secrets, error) {
	if p.Wallet != "" {
		s, err := OpenWallet(p.Wallet, "")
		if err == nil && len(s.Accounts) == 0 {
			err = errors.New("wallet has no account")
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w; set the account with --coinbase", p.Wallet, err)
		}
		return &s, nil
	}
	s, err := NewWallet(1, p.now, p.random)
	p.secrets = &s
	p.Wallet = p.In(WalletFile)
	return &s, err
}

// identities creates keys until there are at least as many as configured.
func (p *preparation) identities() error {
	found, err := keyfile.Load(p.In(keyfile.Dir))
	if err != nil && !errors.Is(err, keyfile.ErrNoKeys) {
		return exposed(err)
	}
	count := p.Config.Smeshery.Identities
	if count < 0 || count > config.MaxIdentities {
		return p.Config.Check() // it returns the limits
	}
	for _, name := range NewNames(found, count-len(found)) {
		if len(found)+len(p.created) == 0 {
			name = keyfile.LocalName // the name that wallets expect
		}
		var seed [32]byte
		if _, err := io.ReadFull(p.random, seed[:]); err != nil {
			return err
		}
		p.created = append(p.created, keyfile.Identity{Name: name, Key: signing.NewKey(seed)})
	}
	p.Identities = slices.Concat(found, p.created)
	slices.SortFunc(p.Identities, func(a, b keyfile.Identity) int { return cmp.Compare(a.Name, b.Name) })
	return nil
}

// NewNames returns unused names for key files: a.key to z.key, then aa.key and so on.
// local.key counts as a.key.
func NewNames(found []keyfile.Identity, count int) (names []string) {
	used := make(map[string]bool)
	for _, f := range found {
		used[f.Name] = true
	}
	used[letters(0)] = used[letters(0)] || used[keyfile.LocalName]
	for i := 0; len(names) < count; i++ {
		if name := letters(i); !used[name] {
			names = append(names, name)
		}
	}
	return names
}

// letters returns the i-th name of a.key, b.key … z.key, aa.key …
func letters(i int) string {
	name := ""
	for i++; i > 0; i = (i - 1) / 26 {
		name = string(rune('a'+(i-1)%26)) + name
	}
	return name + ".key"
}

// exposed adds a fix to the error for a key file that other users can read.
func exposed(err error) error {
	if errors.Is(err, keyfile.ErrExposed) {
		return fmt.Errorf("%w; run `chmod 600` on it if no other user has read it", err)
	}
	return err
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
