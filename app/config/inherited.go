package config

import (
	"strings"

	"github.com/smeshery/smeshery/pkg/network"
)

// publicDomain has the servers of mainnet and testnet. Its company has closed, so anyone may own it one day.
const publicDomain = ".spacemesh.network"

// CheckInherited returns Problems if a node without a file would use the server settings of a public network for
// another one. A data directory has only the rules of its network.
func (c *Config) CheckInherited() error {
	hasOwnServers := c.hasFile || c.Main.Standalone || c.isPresetNetwork(&c.Settings)
	if hasOwnServers {
		return nil
	}
	var flags []string
	isBasedOnPublic := c.presetName() == network.MainnetName || c.presetName() == network.TestnetName
	if isBasedOnPublic && !c.set["bootstrap.bootstrap-url"] {
		flags = append(flags, "--bootstrap-url")
	}
	for _, path := range []string{"p2p.bootnodes", "main.poet-servers"} {
		if !c.set[path] && strings.Contains(c.leaf(path).String(), publicDomain) {
			flags = append(flags, "--"+setting(path).Flag)
		}
	}
	if len(flags) == 0 {
		return nil
	}
	return Problems{{"--network", "missing: this node would not use its network's servers; " +
		"pass --network at each start or, if there is no network config, set " + strings.Join(flags, ", ")}}
}
