package config

import "strings"

// publicDomain has the servers of mainnet and testnet. Its company has closed, so anyone may own it one day.
const publicDomain = ".spacemesh.network"

// CheckInherited returns Problems if a node without a file would use the servers of a public network for another one.
// A data directory has only the rules of its network.
func (c *Config) CheckInherited() error {
	hasOwnServers := c.in.File != nil || c.Main.Standalone || c.isPresetNetwork(&c.Settings)
	if hasOwnServers {
		return nil
	}
	var flags []string
	for _, path := range []string{"bootstrap.bootstrap-url", "p2p.bootnodes", "main.poet-servers"} {
		if !c.set[path] && strings.Contains(c.leaf(path).String(), publicDomain) {
			flags = append(flags, "--"+setting(path).Flag)
		}
	}
	if len(flags) == 0 {
		return nil
	}
	return Problems{{"--config", "missing: this node would use the servers of another network; " +
		"give the network's --config at each start, or if it has no file, set " + strings.Join(flags, ", ")}}
}

// UsesPublicBootstrap reports whether the node takes fallback beacons from the server of mainnet or testnet.
func (c *Config) UsesPublicBootstrap() bool {
	return !c.Main.Standalone && strings.Contains(c.Bootstrap.URL, publicDomain)
}
