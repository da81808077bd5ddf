package node

import (
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/app/node/recovery"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/bootstrap"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/p2p"
	"github.com/smeshery/smeshery/services/poet"
	"github.com/smeshery/smeshery/services/state"
)

// The files settings*.go fill the Config of each service from the settings. They pass whole sections on,
// and have no defaults: those are in package config, which prints them.

// Check validates settings as every start does.
func Check(s *config.Config) error {
	if err := s.Check(); err != nil {
		return err
	}
	cfg, err := configOf(s)
	if err != nil {
		return err
	}
	for _, name := range cfg.Targets {
		if !slices.Contains(Services(), name) {
			text := fmt.Sprintf("unknown service %q, expected one of %s", name, strings.Join(Services(), ", "))
			return config.Problems{{Path: "smeshery.targets", Text: text}}
		}
	}
	api := cfg.api()
	if err := ignoreMissingFiles(s, api.Validate()); err != nil {
		return fmt.Errorf("section api: %w", err)
	}
	return nil
}

// ignoreMissingFiles applies s.IgnoreMissingFile to each of the errors that err joins.
func ignoreMissingFiles(s *config.Config, err error) error {
	joined, isJoined := err.(interface{ Unwrap() []error })
	if !isJoined || !s.AllowMissingFiles {
		return s.IgnoreMissingFile(err)
	}
	var left []error
	for _, err := range joined.Unwrap() {
		left = append(left, ignoreMissingFiles(s, err))
	}
	return errors.Join(left...)
}

// Configure returns the configuration of a live node for settings that passed Check. It creates
// the secrets in the data directory that the services of this process need.
func Configure(s *config.Config, log *slog.Logger) (Config, error) {
	cfg, err := configOf(s)
	if err != nil {
		return cfg, err
	}
	cfg.Now = time.Now
	cfg.Log = log
	if s.Runs(contract.ActivationService) {
		if cfg.Seed, err = datadir.Seed(cfg.DataDir, rand.Reader); err != nil {
			return cfg, err
		}
	}
	if cfg.WorkerListener != "" {
		if cfg.workerSettings, _, err = s.Public(); err != nil {
			return cfg, fmt.Errorf("--worker-listener: %w", err)
		}
	}
	if s.Runs(contract.APIService) && cfg.needsToken() {
		_, err = datadir.Token(cfg.DataDir, rand.Reader) // it creates the file, which the gateway reads
	}
	return cfg, err
}

// configOf returns the part of a Config that follows from settings.
func configOf(s *config.Config) (Config, error) {
	params, err := s.Params()
	params.Name = s.NetworkName()
	own := &s.Smeshery
	return Config{
		Settings: s, Network: params, Targets: own.Targets, WorkerListener: own.WorkerListener,
		DataDir: s.Main.DataFolder, DatabaseURL: own.Database, AdminURL: own.DatabaseAdmin,
		NATS: bus.Config{
			URL: own.NATS, Credentials: own.NATSCredentials,
			RootCAs: own.NATSTLSCACert, CertFile: own.NATSTLSCert, KeyFile: own.NATSTLSKey,
		},
		Recovery: recovery.Config{
			URI: s.Recovery.URI, Layer: wire.LayerID(s.Recovery.Layer), PreserveOwn: s.Recovery.PreserveOwnATX,
			File: own.CheckpointFile,
		},
	}, err
}

// exclusiveID is the id for leases of a process that no other can run beside, because of
// the data directory's lock; empty if others can.
func (c *Config) exclusiveID() string {
	if c.NATS.URL == "" && c.DatabaseURL == "" {
		return contract.SoleProcess
	}
	return ""
}

// sharedLeaseTTL is the default of lease-ttl where a standby may wait for a lease.
const sharedLeaseTTL = 3 * time.Second

// soleLeaseTTL is the default of a sole process. It has no standbys, and after a restart it does not wait for its old
// leases. So it renews them only ten times in a layer.
func (c *Config) soleLeaseTTL() time.Duration {
	const longest = 150 * time.Second
	return min(max(c.Network.LayerDuration/2, lease.DefaultTTL), longest).Truncate(5 * time.Second)
}

// leaseTTL returns the TTL of all leases, which also paces what a process reads in case another one has changed it.
func (c *Config) leaseTTL() time.Duration {
	switch set := c.Settings.Smeshery.LeaseTTL; {
	case set != 0:
		return set
	case c.exclusiveID() != "":
		return c.soleLeaseTTL()
	}
	return sharedLeaseTTL
}

// identityLeaseTTL is at least lease.DefaultTTL wherever that is at most half a layer. While identities sign,
// activation compares all their records up to five times in a TTL, and a crash costs little more with the longer wait.
func (c *Config) identityLeaseTTL() time.Duration {
	if c.Settings.Smeshery.LeaseTTL == 0 && c.Network.LayerDuration >= 2*lease.DefaultTTL {
		return max(lease.DefaultTTL, c.leaseTTL())
	}
	return c.leaseTTL()
}

// process describes this one to the leases of its services.
func (c *Config) process() lease.Process {
	return lease.Process{Replica: c.Settings.Smeshery.Name, ExclusiveID: c.exclusiveID(), LeaseTTL: c.leaseTTL()}
}

func (c *Config) poet() poet.Config {
	own := &c.Settings.Smeshery
	return poet.Config{
		Network: c.Network, PoET: own.PoET, ConnLimits: own.Limits, Process: c.process(),
		Dir: filepath.Join(c.DataDir, "poet"), Nice: 10, EnoughLeaves: c.enoughPoetLeaves(),
	}
}

// demoTicks is the length of a PoET proof in the demo. More ticks cost CPU time, and make each stored proof larger.
const demoTicks = 3

// enoughPoetLeaves limits the work of the demo's PoET, whose members compete with nobody (docs/design/consensus.md). In
// any other network, a limit would cost them weight.
func (c *Config) enoughPoetLeaves() uint64 {
	isDemo := c.Settings.Main.Standalone && c.Network.Name == network.StandaloneName
	if !isDemo {
		return 0
	}
	return demoTicks * c.Network.TickSize
}

func (c *Config) bootstrap() bootstrap.Config {
	own := &c.Settings.Smeshery
	out := bootstrap.Config{
		Network: c.Network, BootstrapServer: own.BootstrapServer, URL: c.Settings.Bootstrap.URL, ConnLimits: own.Limits,
	}
	if out.BootstrapKeyFile == "" && own.P2PKeyFile != "" {
		out.BootstrapKeyFile = filepath.Join(filepath.Dir(own.P2PKeyFile), bootstrap.KeyName)
	}
	return out
}

func (c *Config) state() state.Config {
	return state.Config{
		Network: c.Network, Process: c.process(),
	}
}

func (c *Config) consensus() consensus.Config {
	s := c.Settings
	out := consensus.Config{
		Network: c.Network, Live: true, Standalone: s.Main.Standalone,
		Pruning: s.Main.Pruning, Retention: s.Smeshery.Retention,
		Process: c.process(),
	}
	if !s.Main.Standalone {
		out.Bootstrap = s.Bootstrap.Bootstrap
		out.Trust = s.Smeshery.Trust
	}
	return out
}

func (c *Config) gossip() gossip.Config {
	s := c.Settings
	out := gossip.Config{Standalone: s.Main.Standalone, Network: c.Network, Fetch: s.Fetch.Fetch, Process: c.process()}
	if !s.Main.Standalone {
		out.Sync = &gossip.SyncConfig{
			Network: c.Network, Syncer: s.Syncer.Syncer,
			ATXSync: s.Syncer.ATXSync.ATXSync, MalfeasanceSync: s.Syncer.MalfeasanceSync.MalfeasanceSync,
		}
	}
	return out
}

// host returns how the node connects to its peers; nil if it is a network of its own.
func (c *Config) host() *p2p.Config {
	if c.Settings.Main.Standalone {
		return nil
	}
	return new(p2p.Config(c.Settings.Host(c.Network)))
}
