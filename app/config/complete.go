package config

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/pkg/network"
)

// PostDir is the default directory of PoST data in a data directory.
const PostDir = "post"

// complete fills in all values that follow from others. It is the only place that does, so the
// settings that are printed are those that services receive. A second call changes nothing.
func (c *Config) complete() error {
	c.Preset = cmp.Or(c.Preset, c.named, c.in.Preset)
	if c.Preset == network.MainnetName {
		c.Preset = "" // as go-spacemesh and existing data directories have it
	}
	c.completeZeros()
	c.removeRepetitions()
	c.completeSchedules()
	c.Main.Standalone = c.Main.Standalone || c.in.Standalone
	if c.Main.Standalone {
		c.completeStandalone()
	} else {
		c.completePeers()
	}
	if !c.Smeshing.Start { // otherwise Check requires a size
		c.Smeshing.Opts.NumUnits = cmp.Or(c.Smeshing.Opts.NumUnits, c.Post.MinNumUnits)
	}
	if c.Main.Metrics && !c.set["smeshery.metrics-listener"] {
		c.Smeshery.MetricsListener = c.publicMetrics()
	}
	if !c.set["smeshing.smeshing-proving-opts.smeshing-opts-proving-nonces"] {
		c.Smeshing.ProvingOpts.Nonces = 0 // the worker chooses them
	}
	// An empty genesis time or coinbase asks the node to choose one, so it does not count as set even if a file has it.
	if c.Genesis.Time.IsZero() {
		delete(c.set, "genesis.genesis-time")
	}
	if c.Smeshing.Coinbase == "" {
		delete(c.set, coinbasePath)
	}
	return c.completeDirectories()
}

// publicMetrics is the address at which go-spacemesh serves metrics if they are enabled.
func (c *Config) publicMetrics() string { return fmt.Sprintf("0.0.0.0:%d", c.Main.MetricsPort) }

// completeZeros gives the default to settings with which nothing works at 0. Files of
// go-spacemesh have 0 there to select the default.
func (c *Config) completeZeros() {
	const proving = "smeshing.smeshing-proving-opts.smeshing-opts-proving-"
	const verifying = "smeshing.smeshing-verifying-opts.smeshing-opts-verifying-"
	for prefix, names := range map[string][]string{
		"bootstrap.":        {"bootstrap-version"},
		"certifier.client.": {"retry-delay", "max-retry-delay"},
		"fetch.":            {"batchsize", "batchtimeout", "queuesize"},
		"p2p.":              {"gossip-peer-outbound-queue-size"},
		"p2p.discovery-timings.": {
			"advertise-delay", "advertise-interval", "advertise-interval-spread", "advertise-retry-delay",
			"dial-timeout", "find-peers-retry-delay", "min-backoff", "max-backoff",
			"min-conn-backoff", "max-conn-backoff",
		},
		"poet.":                   {"poet-request-timeout", "retry-delay"},
		"smeshery.":               {"api-cores"},
		"smeshing.smeshing-opts.": {"smeshing-opts-maxfilesize"},
		proving:                   {"threads"},
		verifying:                 {"workers", "min-workers"},
	} {
		for _, name := range names {
			if v := c.leaf(prefix + name).value; v.IsZero() {
				v.Set(c.preset.leaf(prefix + name).value)
			}
		}
	}
}

// removeRepetitions undoes that flags of lists append their values twice (spec 09 §11.1).
func (c *Config) removeRepetitions() {
	list := reflect.TypeFor[[]string]()
	for _, l := range c.leaves() {
		isListFlag := setting(l.path).Flag != "" && l.value.Type().ConvertibleTo(list)
		if isListFlag && l.value.Len() > 1 {
			l.value.Set(reflect.ValueOf(unique(l.value.Convert(list).Interface().([]string))))
		}
	}
}

func unique(list []string) (out []string) {
	for _, s := range list {
		if !slices.Contains(out, s) {
			out = append(out, s)
		}
	}
	return out
}

// standaloneEpochs is how many epochs of ballots a standalone network retains, which is a day with its preset. It has
// no peers that could sync older ones (docs/design/consensus.md).
const standaloneEpochs = 1440

// completeStandalone gives a standalone network of any preset the defaults that it needs.
func (c *Config) completeStandalone() {
	if !c.set["main.data-folder"] {
		c.Main.DataFolder = c.in.Place.dataDir(network.StandaloneName)
	}
	if !c.set["smeshery.post-init-keys"] {
		c.Smeshery.InitKeys = []string{"*"}
	}
	if !c.set["smeshing.smeshing-start"] {
		c.Smeshing.Start = true
	}
	if !c.set["smeshery.retain-epochs"] && c.Main.PruneInterval > 0 {
		c.Smeshery.RetainEpochs = standaloneEpochs
	}
	if _, port, err := net.SplitHostPort(c.API.PublicListener); err == nil && !c.set["api.grpc-public-listener"] {
		c.API.PublicListener = net.JoinHostPort("127.0.0.1", port)
	}
	c.completeLocalPoet()
}

func (c *Config) completePeers() {
	// go-spacemesh would also listen at the preset's port, on all addresses, where another node may be.
	if slices.ContainsFunc(c.listenInstead, func(address string) bool { return strings.Contains(address, "/tcp/") }) {
		c.P2P.Listen = unique(c.listenInstead)
	}
	// A file replaces the whole map, but all protocols are served.
	servers := maps.Clone(c.preset.Fetch.Servers)
	maps.Copy(servers, c.Fetch.Servers)
	c.Fetch.Servers = servers
	// With short layers, a node would count as behind before each run.
	c.Syncer.Interval = min(c.Syncer.Interval, c.Main.LayerDuration/2)
}

func (c *Config) completeDirectories() (err error) {
	if c.Main.DataFolder, err = filepath.Abs(c.Main.DataFolder); err != nil {
		return fmt.Errorf("--data-dir: %w", err)
	}
	if !c.Main.Standalone {
		c.P2P.Dir = cmp.Or(c.P2P.Dir, filepath.Join(c.Main.DataFolder, "p2p"))
	}
	post := &c.Smeshing.Opts.DataDir
	if disks := c.listedDisks(); *post == "" && len(disks) > 0 {
		*post = disks[0].Path
	}
	if *post, err = filepath.Abs(cmp.Or(*post, filepath.Join(c.Main.DataFolder, PostDir))); err != nil {
		return fmt.Errorf("--post-dir: %w", err)
	}
	return nil
}

// DefaultConsole reports whether the console has its default address. Only then may it move to
// a free port, so that several nodes can share a machine.
func (c *Config) DefaultConsole() bool {
	return c.Smeshery.Console.Listener == c.preset.Smeshery.Console.Listener
}

// Runs reports whether this process runs a service.
func (c *Config) Runs(service string) bool {
	return len(c.Smeshery.Targets) == 0 || slices.Contains(c.Smeshery.Targets, service)
}
