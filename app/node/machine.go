package node

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/spool"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/internal/post/randomx"
)

// ErrOpenFiles is returned if the limit of open files is too low for the services themselves.
var ErrOpenFiles = errors.New("the open file limit is too low")

const (
	// filesPerPeer allows for a second connection to each peer, or for an attempt to replace the peer.
	filesPerPeer = 2

	filesRemedy = "raise the limit with ulimit -n, LimitNOFILE in a systemd unit, or Docker's --ulimit nofile"
)

// CheckMachine looks for what the services of this process will need only some time after their start
// (docs/design/services.md). It returns an error if they cannot work on this machine, and a warning for each thing that
// they will do without. The settings must have passed Check.
func CheckMachine(ctx context.Context, s *config.Config) (warnings []string, err error) {
	cfg, err := configOf(s)
	if err != nil {
		return nil, err
	}
	m := &machineCheck{cfg: &cfg}
	if err := m.checkMemory(); err != nil { // the check of RandomX would name only its own share
		return nil, err
	}
	err = errors.Join(m.checkRandomX(), m.checkPostgres(ctx), m.checkTemporaryFiles(), m.checkOpenFiles())
	if err != nil {
		return nil, err
	}
	m.checkProvider()
	m.checkCAs()
	return m.warnings, nil
}

// machineCheck is the state of CheckMachine.
type machineCheck struct {
	cfg      *Config
	warnings []string
}

func (m *machineCheck) warnf(format string, args ...any) {
	m.warnings = append(m.warnings, fmt.Sprintf(format, args...))
}

// runsAny reports whether a live process runs one of the services.
func (c *Config) runsAny(services ...string) bool {
	return slices.ContainsFunc(services, c.Settings.Runs)
}

// needsPow reports whether a live process verifies or makes PoST proofs.
func (c *Config) needsPow() bool {
	return c.runsAny(contract.ActivationService, contract.PostWorkerService)
}

// solvesPow reports whether a live process is meant to solve proofs of work itself.
func (c *Config) solvesPow() bool {
	own := &c.Settings.Smeshery
	hasServer := own.RemoteK2Pow != "" && own.RemoteK2Pow != settings.ClusterPow
	idle := len(own.Targets) == 0 && !c.Settings.Smeshing.Start
	return c.runsAny(contract.PostWorkerService) && !hasServer && !idle
}

func (m *machineCheck) checkRandomX() error {
	if !m.cfg.needsPow() {
		return nil
	}
	pow := m.cfg.pow()
	if !m.cfg.solvesPow() {
		pow.Mode = randomx.Light
	}
	warnings, err := pow.Inspect()
	m.warnings = append(m.warnings, warnings...)
	return err
}

func (c *Config) startsPostgres() bool {
	onlyWorker := slices.Equal(c.Targets, []string{contract.PostWorkerService})
	return c.DatabaseURL == "" && !onlyWorker
}

// checkPostgres lets a first start refuse before it has created keys and a genesis.
func (m *machineCheck) checkPostgres(ctx context.Context) error {
	if !m.cfg.startsPostgres() {
		return nil
	}
	const newest = 0
	_, err := postgres.FindBinDir(ctx, newest)
	return err
}

// checkTemporaryFiles is for gossip, which needs them at the first large active set.
func (m *machineCheck) checkTemporaryFiles() error {
	if !m.hasPeers() {
		return nil
	}
	var file spool.File
	defer file.Close()
	if _, err := file.Write([]byte{0}); err != nil {
		return fmt.Errorf("%w; set TMPDIR to a directory that this user can write to", err)
	}
	return nil
}

func (m *machineCheck) hasPeers() bool {
	return m.cfg.runsAny(contract.GossipService) && !m.cfg.Settings.Main.Standalone
}

func (m *machineCheck) checkOpenFiles() error {
	limit := connlimit.MaxFiles()
	if limit < connlimit.OwnFiles {
		return fmt.Errorf("%w: it is %d, expected at least %d; %s",
			ErrOpenFiles, limit, connlimit.OwnFiles, filesRemedy)
	}
	forClients := connlimit.ClientFiles()
	peers := (limit - connlimit.OwnFiles - forClients) / filesPerPeer
	if m.hasPeers() && peers < m.cfg.Settings.P2P.HighPeers {
		m.warnf("the process can open only %d files, so more than %d peers may exhaust them; %s, or lower --high-peers",
			limit, peers, filesRemedy)
	}
	hasListener := m.cfg.runsAny(contract.APIService, contract.PoetService, contract.BootstrapService)
	expectsClients := hasListener && !m.cfg.Settings.Main.Standalone
	if expectsClients && forClients < m.cfg.Settings.Smeshery.Limits.Connections {
		m.warnf("the process can open only %d files, so it accepts only %d client connections; %s, "+
			"or lower --connections", limit, forClients, filesRemedy)
	}
	return nil
}

// checkProvider is for the GPU, which is first used when an identity needs data.
func (m *machineCheck) checkProvider() {
	if !m.cfg.runsAny(contract.PostWorkerService) {
		return
	}
	for _, id := range m.cfg.worker().Providers {
		if err := provider.Check(id); err != nil {
			m.warnf("--smeshing-opts-provider: initialization is waiting for this device: %v; "+
				"smeshery post providers lists the devices", err)
		}
	}
}

// checkCAs is for minimal systems. An identity first contacts its PoET in the cycle gap.
func (m *machineCheck) checkCAs() {
	var urls []string
	if m.cfg.runsAny(contract.ActivationService) {
		urls = m.cfg.Settings.PoetURLs()
	}
	if m.cfg.runsAny(contract.ConsensusService) {
		urls = append(urls, m.cfg.consensus().Bootstrap.URL)
	}
	first := slices.IndexFunc(urls, func(url string) bool { return strings.HasPrefix(url, "https://") })
	if first < 0 {
		return
	}
	if roots, err := x509.SystemCertPool(); err != nil || roots.Equal(x509.NewCertPool()) {
		m.warnf("the system has no CA certificates, so the node cannot reach %s or any other https server; "+
			"install the ca-certificates package, or set SSL_CERT_FILE", urls[first])
	}
}
