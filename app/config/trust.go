package config

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/loopback"
	"github.com/smeshery/smeshery/internal/platform/shell"
)

var (
	// ErrNotNetwork is returned for a file of --network that has a setting of a single node.
	ErrNotNetwork = errors.New("a network config may only contain network parameters")
	// ErrCombined is returned for a file of --config that has both a genesis and a sensitive setting.
	ErrCombined = errors.New(
		"a file that defines a genesis must not control where keys or secrets go, or who has access")

	errTwoGeneses = errors.New("the files are for different networks")
)

const notNetworkAdvice = `If someone else gave you the file, ask for one without these settings. If you wrote them
yourself, move them to a separate file and pass it to smeshery run with --config`

const combinedAdvice = `A network config comes from its founders, who could steal your keys with such settings.
If you did not write them yourself, do not use this file. Otherwise split it:

  1. Move %s to a file of your own, such as node.json.
  2. Run the command with --network %s --config node.json instead of --config %[2]s`

// checkFiles refuses the files with which the author of a network could reach into a member's node. Each file is judged
// alone, so that no flag or variable can hide one of its settings.
func (c *Config) checkFiles() error {
	if !c.hasFile {
		return nil
	}
	shared, err := c.alone(c.in.Network, c.in.NetworkFile)
	if err != nil {
		return fmt.Errorf("--network %s: %w", c.in.Network, err)
	}
	if own := shared.nodeSettings(); len(own) > 0 {
		return fmt.Errorf("%w, but %s sets %s.\n%s", ErrNotNetwork, c.in.Network, strings.Join(own, ", "),
			notNetworkAdvice)
	}
	file, err := c.alone(c.in.Path, c.in.File)
	if err != nil {
		return err
	}
	for _, l := range file.section("genesis") {
		isInBoth := file.set[l.path] && shared.set[l.path]
		if isInBoth && l.String() != shared.leaf(l.path).String() {
			return fmt.Errorf("%w: %s and %s differ in %s; remove the network's parameters from %[3]s",
				errTwoGeneses, c.in.Network, c.in.Path, l.path)
		}
	}
	sensitive := file.sensitiveSettings()
	if !file.definesGenesis() || len(sensitive) == 0 {
		return nil
	}
	advice := fmt.Sprintf(combinedAdvice, strings.Join(file.nodeSettings(), ", "), shell.Quote(c.in.Path))
	return fmt.Errorf("%w, but %s sets %s.\n%s", ErrCombined, c.in.Path, strings.Join(sensitive, ", "), advice)
}

// alone returns what one file sets on top of the configuration's preset.
func (c *Config) alone(name string, raw []byte) (*Config, error) {
	values, err := parseIfAny(raw, name)
	if err != nil {
		return nil, err
	}
	file := &Config{preset: c.preset, set: make(map[string]bool)}
	if file.Settings, err = defaults(table(), c.presetName(), c.in.Place); err != nil {
		return nil, err
	}
	_, err = file.apply(values.AllSettings())
	return file, err
}

func (c *Config) definesGenesis() bool {
	return slices.ContainsFunc(c.section("genesis"), func(l leaf) bool { return c.set[l.path] })
}

// nodeSettings returns the paths of the given settings that concern a single node, such as a coinbase or a listener.
func (c *Config) nodeSettings() (paths []string) {
	for _, l := range c.leaves() {
		isLocal := hasEffect(l) && !public(setting(l.path))
		isGiven := c.set[l.path] || c.differsFromDefault(l)
		if isLocal && isGiven {
			paths = append(paths, l.path)
		}
	}
	return paths
}

// sensitiveSettings returns the paths of the settings whose values say where keys or secrets go, or who has access.
func (c *Config) sensitiveSettings() (paths []string) {
	for _, l := range c.leaves() {
		if c.differsFromDefault(l) && c.isSensitive(l) {
			paths = append(paths, l.path)
		}
	}
	return paths
}

// harmless are the prefixes of the settings in the section smeshery that are not sensitive. All others are, so a new
// setting is sensitive until it is listed here.
var harmless = []string{
	"allow-system-disk", "api-", "backup-interval", "bootstrap-bandwidth", "bootstrap-listener", "bootstrap-mirrors",
	"connections", "copy-", "disk", "gpu-workers", "identities", "lease-ttl", "log-level", "metrics-listener", "name",
	"nats-replicas", "poet-certifier-url", "poet-listener", "poet-max-members", "poet-pow-difficulty",
	"poet-registrations", "poet-rpc-listener", "poet-schedule", "post-check-interval", "post-init-keys", "remote-k2pow",
	"request-timeout", "retain-epochs", "rule-versions", "serve-bandwidth", "targets", "trusted-layer",
	"webhook-heartbeat", "worker-",
}

// isSensitive judges a value that is not the default.
func (c *Config) isSensitive(l leaf) bool {
	switch l.path {
	case "api.grpc-post-listener", "main.pprof-listener", "smeshery.console-listener":
		address := l.value.String()
		return address != "" && !loopback.Is(address)
	case "api.grpc-tls-services":
		return slices.ContainsFunc(c.API.TLSServices, func(name string) bool {
			return slices.Contains([]string{"admin", "debug", "smesher", "smeshery"}, name)
		})
	}
	name, isOurs := strings.CutPrefix(l.path, "smeshery.")
	return isOurs && !slices.ContainsFunc(harmless, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}
