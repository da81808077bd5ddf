package launch

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Files in the directory of a network.
const (
	ConfigFile     = "config.json"
	CheckpointFile = "checkpoint.json"
	KeysDir        = "keys"
	schedulesFile  = "schedules.json"
	vaultsFile     = "vaults.json"
	certifierFile  = "certifier.yml"
	valuesFile     = "values.yaml"
	servicesFile   = "values-services.yaml"
	secondFile     = "values-second.yaml"
	readmeFile     = "README.md"
)

// Options describe a network.
type Options struct {
	// Name is the genesis extra data of a new network, and names its Secret.
	Name string
	// Config has the preset, and the settings that differ from it. For a restart they are the settings of the old
	// network.
	Config *config.Config
	// Start is the genesis time of a new network; zero is the genesis time of Config, or else in DefaultDelay. For a
	// restart, it is the time by which services and nodes run.
	Start When
	// DiskSize is the bytes of the members' largest hard disk. Zero is DefaultDiskSize, or no disk in a test network.
	DiskSize uint64
	// Accounts and Vaults are funded at the genesis.
	Accounts []network.GenesisAccount
	Vaults   []Vault
	// Checkpoint is the path of a checkpoint or a state.sql of the network to restart; empty creates a new one.
	Checkpoint string
	// TrustPost accepts a Checkpoint without the proofs that show the PoST parameters to be right.
	TrustPost bool
	// Pow verifies those proofs; nil is RandomX.
	Pow post.PowHasher
	// GoSpacemesh omits the rule against weak PoST proofs, which that program cannot enforce.
	GoSpacemesh bool
	// Test accepts weak PoST parameters for a new network with a public address, and keeps its epochs short.
	Test     bool
	Services Services
	Now      func() time.Time
}

// DefaultDelay is the time to start the services and the first nodes.
const DefaultDelay = time.Hour

// When is a time, or a delay. A delay begins when the files are written, which may be long after it was chosen.
type When struct {
	At    time.Time
	Delay time.Duration
}

func (w When) from(now time.Time) time.Time {
	switch {
	case !w.At.IsZero():
		return w.At.UTC()
	case w.Delay == 0:
		w.Delay = DefaultDelay
	}
	return now.Add(w.Delay).UTC().Truncate(time.Second)
}

// Network is a network whose files were written.
type Network struct {
	Name string
	// Params.Restored is the first layer of a restarted network.
	Params network.Params
	// Notes are about what is valid, but may be unexpected.
	Notes     []string
	Tradeoffs Tradeoffs

	dir       string
	cfg       *config.Config
	public    []byte
	services  *services
	schedules []schedule.Schedule
	vaults    []spawnedVault
	old       *oldNetwork
}

// Create checks the options, and writes the files of the network to a directory that is new or empty. Parameters that
// do not work together are returned as config.Problems.
func Create(ctx context.Context, dir string, o Options) (_ *Network, err error) {
	if !config.ValidNetworkName(o.Name) {
		return nil, fmt.Errorf("--name: %q, expected up to 40 lower-case letters, digits and -", o.Name)
	}
	n := &Network{Name: o.Name, dir: dir, cfg: new(*o.Config)}
	prepare := n.prepareNew
	if o.Checkpoint != "" {
		prepare = n.prepareRestart
	}
	if err := prepare(&o); err != nil {
		return nil, err
	}
	if n.services, err = newServices(&o, n.cfg); err != nil {
		return nil, err
	}
	n.harden(&o)
	// A checkpoint may take hours, so that all else is checked before.
	if err := n.resolve(); err != nil {
		return nil, err
	}
	if err := n.checkStrength(&o); err != nil {
		return nil, err
	}
	undo, err := claimDir(dir)
	if err != nil {
		return nil, err
	}
	if o.Checkpoint != "" {
		err = n.restart(ctx, &o)
	}
	if err == nil {
		n.weigh(&o)
		err = n.write()
	}
	if err != nil {
		return nil, errors.Join(err, undo())
	}
	if _, omitted, _ := n.cfg.Public(); len(omitted) > 0 {
		n.notef("These settings apply to a single node, and were left out of the file: %s.",
			strings.Join(omitted, ", "))
	}
	n.advise()
	return n, nil
}

func (n *Network) notef(format string, args ...any) {
	n.Notes = append(n.Notes, fmt.Sprintf(format, args...))
}

// resolve encodes the public file, and checks what a member with all schedules reads from it.
func (n *Network) resolve() (err error) {
	if err := n.cfg.Inexact(); err != nil {
		return err
	}
	n.services.configure(n.cfg)
	if n.public, _, err = n.cfg.Public(); err != nil {
		return err
	}
	member, _, err := config.Resolve(config.Input{NetworkFile: n.public, Network: ConfigFile})
	if err != nil {
		return fmt.Errorf("%s: %w", ConfigFile, err)
	}
	member.Smeshery.PoetSchedules = n.services.schedules()
	if n.Params, err = member.Params(); err != nil {
		return err
	}
	n.Params.Restored = wire.LayerID(member.Recovery.Layer)
	n.schedules = member.Schedules().All
	return check(member, &n.Params)
}

// claimDir creates a directory, or accepts an empty one. undo removes what was written to it.
func claimDir(dir string) (undo func() error, _ error) {
	found, err := os.ReadDir(dir)
	created := errors.Is(err, fs.ErrNotExist)
	if created {
		err = os.MkdirAll(dir, 0o755)
	}
	if err != nil {
		return nil, err
	}
	if len(found) > 0 {
		return nil, fmt.Errorf("%s is not empty, and network keys are never overwritten; use another directory", dir)
	}
	if err := os.Mkdir(filepath.Join(dir, KeysDir), 0o700); err != nil { // it fails for the second of two commands
		return nil, err
	}
	if created {
		return func() error { return errors.Join(removeFiles(dir), os.Remove(dir)) }, nil
	}
	return func() error { return removeFiles(dir) }, nil
}

// removeFiles removes all that Create may have written to a directory, and nothing else.
func removeFiles(dir string) (err error) {
	for _, name := range []string{
		KeysDir, ConfigFile, CheckpointFile, schedulesFile, vaultsFile, certifierFile, valuesFile, servicesFile,
		secondFile, readmeFile,
	} {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, name)))
	}
	return err
}

// BootnodeID returns the peer id of a bootnode.
func (n *Network) BootnodeID(i int) string { return n.services.bootnodeKeys[i].ID().String() }

// firstEpoch returns the epoch of the first ballots.
func (n *Network) firstEpoch() wire.EpochID { return n.Params.Epoch(n.Params.EffectiveGenesis() + 1) }

func (n *Network) calendar() atx.Calendar { return atx.CalendarOf(&n.Params) }
