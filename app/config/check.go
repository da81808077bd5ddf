package config

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/smeshery/smeshery/internal/platform/download"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Inexact returns Problems for numbers of the file that were read as other ones; else nil.
func (c *Config) Inexact() error {
	if len(c.inexact) == 0 {
		return nil
	}
	return c.inexact
}

// CheckGenesis validates the genesis of a new data directory. The texts of its errors are
// go-spacemesh's.
func (c *Config) CheckGenesis() error {
	extra := c.Genesis.ExtraData
	switch {
	case extra == "":
		return errors.New("wait until genesis-extra-data is available")
	case len(extra) > 255:
		return fmt.Errorf("extra-data is longer than 255 symbols: %s", extra)
	}
	return nil
}

// genesis is the genesis without its accounts, enough for GenesisID and GoldenATX.
func (s *Settings) genesis() network.Genesis {
	return network.Genesis{Time: s.Genesis.Time, ExtraData: s.Genesis.ExtraData}
}

// Problem is an invalid setting.
type Problem struct{ Path, Text string }

// String names the setting by its flag, if it has one, and its path.
func (p Problem) String() string {
	if flag := byPath()[p.Path].Flag; flag != "" {
		return fmt.Sprintf("--%s (%s): %s", flag, p.Path, p.Text)
	}
	return p.Path + ": " + p.Text
}

// Problems is the error for a configuration with invalid settings.
type Problems []Problem

func (p Problems) Error() string {
	lines := make([]string, len(p))
	for i := range p {
		lines[i] = p[i].String()
	}
	return strings.Join(lines, "\n")
}

// checker collects problems.
type checker struct {
	*Config
	found Problems
}

func (c *checker) add(path, format string, args ...any) {
	c.found = append(c.found, Problem{path, fmt.Sprintf(format, args...)})
}

// Check returns Problems for all settings with which the node would not start or its
// network could not make blocks (spec 09 §11.3). It reads the files that settings name, but
// nothing in the data directory.
func (c *Config) Check() error {
	check := &checker{Config: c, found: slices.Clone(c.inexact)}
	if err := c.CheckGenesis(); err != nil {
		check.add("genesis.genesis-extra-data", "%s", err)
	}
	if c.Main.PruneInterval == 0 && c.Smeshery.RetainEpochs > 0 {
		check.add("smeshery.retain-epochs", "nothing is deleted while main.db-prune-interval is 0")
	}
	if d := c.Main.PruneInterval; d != 0 && d < time.Second {
		check.add("main.db-prune-interval", "%s, expected at least 1s, or 0 to keep everything", d)
	}
	check.epochs()
	check.hare()
	check.beacon()
	check.strictBeacons()
	check.post()
	check.poet()
	check.schedules()
	check.certifier()
	check.smeshing()
	check.listeners()
	check.limits()
	check.apiServices()
	check.peers()
	check.tls()
	check.operators()
	check.logFile()
	check.disks()
	check.proving()
	check.dataDir()
	check.gpuWorkers()
	check.servers()
	check.logs()
	check.bootstrapServers()
	check.recovery()
	check.backup()
	check.counts()
	slices.SortStableFunc(check.found, func(a, b Problem) int { return strings.Compare(a.Path, b.Path) })
	if len(check.found) > 0 {
		return check.found
	}
	return nil
}

// servers checks the addresses of external servers.
func (c *checker) servers() {
	if err := c.Smeshery.InitKeys.Check(); err != nil {
		c.add("smeshery.post-init-keys", "%v; expected key file names such as local.key or rack7-*.key", err)
	}
	for path, text := range map[string]string{
		"smeshery.database": c.Smeshery.Database, "smeshery.database-admin": c.Smeshery.DatabaseAdmin,
	} {
		if text != "" {
			if _, err := pgconn.ParseConfig(text); c.IgnoreMissingFile(err) != nil {
				c.add(path, "%v; expected a URL such as postgres://127.0.0.1/smeshery?passfile=/etc/smeshery/pass", err)
			}
		}
	}
	c.nats()
	ttl := c.Smeshery.LeaseTTL
	ttlInRange := ttl >= time.Second && ttl <= time.Minute
	if ttl != 0 && !ttlInRange {
		c.add("smeshery.lease-ttl", "%s, expected 1s to 1m, or 0", ttl)
	}
	c.natsFiles()
}

// nats checks the addresses of external NATS servers.
func (c *checker) nats() {
	for text := range strings.SplitSeq(c.Smeshery.NATS, ",") {
		u, err := url.Parse(text)
		isValid := err == nil && u.Host != "" && u.Scheme != ""
		if text != "" && !isValid {
			c.add("smeshery.nats", "%q, expected a URL such as nats://127.0.0.1:4222", text)
		}
	}
}

// peers checks values that the host and the fetcher could not apply.
func (c *checker) peers() {
	if r := c.P2P.Reachability; !slices.Contains([]string{"", "public", "private"}, r) {
		c.add("p2p.p2p-reachability", "%q, expected public or private, or empty to detect it", r)
	}
	if s := c.P2P.GossipEvictionStrategy; s != 0 && s != 1 {
		c.add("p2p.gossip-eviction-strategy", "%d, expected 0 or 1", s)
	}
	const section = "fetch."
	if n := c.Fetch.BatchSize; n < 1 || n > wire.MaxBatchRequests {
		c.add(section+"batchsize", "%d, expected 1 to %d", n, wire.MaxBatchRequests)
	}
	for protocol, s := range c.Fetch.Servers {
		lacksLimit := s.Interval <= 0 || s.Queue <= 0 || s.Requests <= 0
		if lacksLimit {
			c.add(section+"servers", "%s: the interval, queue and requests must all be greater than 0", protocol)
		}
	}
}

// counts refuses negative numbers and durations, which no setting has a use for.
func (c *checker) counts() {
	for _, l := range c.leaves() {
		reported := slices.ContainsFunc(c.found, func(p Problem) bool { return p.Path == l.path })
		isNegative := hasEffect(l) && l.value.CanInt() && l.value.Int() < 0
		if isNegative && !reported {
			c.add(l.path, "%s, expected 0 or more", l)
		}
	}
}

const (
	mirrorsPath = "smeshery.bootstrap-mirrors"
	trustedPath = "smeshery.trusted-layer"
)

// bootstrapServers checks where the node gets its bootstrap documents.
func (c *checker) bootstrapServers() {
	const needsKey = "it requires a bootstrap-url that includes a key, as in the network config from smeshery " +
		"network create"
	key, err := bootstrap.KeyOf(c.Bootstrap.URL)
	if err != nil {
		c.add("bootstrap.bootstrap-url", "%v", err)
	}
	for _, mirror := range c.Smeshery.BootstrapMirrors {
		if !isHTTPURL(mirror) {
			c.add(mirrorsPath, "%q, expected a URL such as https://bootstrap.example", mirror)
		}
	}
	isUnsigned := c.Bootstrap.URL != "" && key == nil
	if len(c.Smeshery.BootstrapMirrors) > 0 && isUnsigned {
		c.add(mirrorsPath, needsKey)
	}
	if _, err := bootstrap.ParseTrustedLayer(c.Smeshery.TrustedLayer); err != nil {
		c.add(trustedPath, "%q, %v", c.Smeshery.TrustedLayer, err)
	}
	if c.Smeshery.TrustedLayer != "" && key == nil {
		c.add(trustedPath, needsKey)
	}
}

// recovery checks the settings of a checkpoint recovery (spec 07 §11.4).
func (c *checker) recovery() {
	text := c.Recovery.URI
	if text == "" {
		if c.Smeshery.CheckpointFile != "" {
			c.add("recovery.recovery-uri", "missing: --checkpoint-file is a copy of the file at that URL")
		}
		return
	}
	if !isHTTPURL(text) {
		c.add("recovery.recovery-uri", "%q, expected a URL such as https://checkpoints.example/snapshot-1000", text)
	}
	if _, err := download.Pinned(text); err != nil {
		c.add("recovery.recovery-uri", "%v", err)
	}
	if c.Recovery.Layer == 0 {
		c.add("recovery.recovery-layer", "missing: --recovery-uri requires the layer to continue from")
	}
}

// MaxIdentities is the most identities of a node.
const MaxIdentities = 100_000

func (c *checker) smeshing() {
	fewest := 0
	if c.Smeshing.Start {
		fewest = 1
	}
	if n := c.Smeshery.Identities; n < fewest || n > MaxIdentities {
		c.add("smeshery.identities", "%d identities, expected 1 to %d, or 0 without smeshing", n, MaxIdentities)
	}
	coinbase := c.Smeshing.Coinbase
	if coinbase == "" {
		// The data directory of a whole standalone network has a wallet.
		hasWallet := c.Main.Standalone && len(c.Smeshery.Targets) == 0
		if c.Smeshing.Start && !hasWallet {
			c.add("smeshing.smeshing-coinbase", "smeshing enabled but no coinbase account provided; "+
				"set the reward address, such as one from smeshery wallet create --file FILE")
		}
		return
	}
	if _, err := address.Parse(c.Main.NetworkHRP, coinbase); err != nil {
		c.add("smeshing.smeshing-coinbase", "parse CoinbaseAccount address on start `%s`: %s", coinbase, err)
	}
}

// isLogLevel reports whether text is the name of a log level.
func isLogLevel(text string) bool {
	_, err := telemetry.ParseLevel(text)
	return err == nil
}

func (c *checker) logs() {
	for _, l := range c.section(logging) {
		if level := l.value.String(); l.path != "logging.log-encoder" && !isLogLevel(level) {
			c.add(l.path, "%q, expected debug, info, warn or error", level)
		}
	}
	if l := c.P2P.LogLevel; !isLogLevel(l) {
		c.add("p2p.loglevel", "%q, expected debug, info, warn or error", l)
	}
	if e := c.Logging.LogEncoder; e != "console" && e != "json" {
		c.add("logging.log-encoder", "%q, expected console or json", e)
	}
	if l := c.Smeshery.LogLevel; !isLogLevel(l) {
		c.add("smeshery.log-level", "%q, expected debug, info, warn or error", l)
	}
}
