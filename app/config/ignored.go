package config

import (
	"slices"
	"strings"
)

// Ignored returns the paths of settings that were set and have no effect, and the unknown
// variables.
func (c *Config) Ignored() []string {
	out := slices.Clone(c.unknown)
	for _, l := range c.leaves() {
		if !c.set[l.path] {
			continue
		}
		changesWhatIsOff := c.disabled(setting(l.path)) && c.differsFromDefault(l)
		if !hasEffect(l) || changesWhatIsOff {
			out = append(out, l.path)
		}
	}
	// A PoET's key is taken from its proofs.
	hasKey := func(p PoetServer) bool { return len(p.Pubkey) > 0 }
	if l := c.leaf("main.poet-servers"); c.differsFromDefault(l) && slices.ContainsFunc(c.Main.PoetServers, hasKey) {
		out = append(out, l.path+"[].pubkey")
	}
	slices.Sort(out)
	return out
}

// dropNewerSettings removes what go-spacemesh v1.8 is known to have added from the values of a file. The table cannot
// list these settings, because not all keys of that section are known.
func (c *Config) dropNewerSettings(values map[string]any) {
	for name, key := range map[string]string{"main": "db-conn-idle-timeout", "syncer": "reconc-sync"} {
		if section, _ := values[name].(map[string]any); section[key] != nil {
			delete(section, key)
			c.unknown = append(c.unknown, name+"."+key)
		}
	}
}

// differsFromDefault reports whether a setting differs from its default.
func (c *Config) differsFromDefault(l leaf) bool { return l.String() != c.preset.leaf(l.path).String() }

// disabled reports whether other settings turn off what a setting configures.
func (c *Config) disabled(s Setting) bool {
	switch section := s.Section(); {
	case c.Main.Standalone && (s.Path == mirrorsPath || s.Path == trustedPath):
		return true
	case c.Main.Standalone && slices.Contains([]string{"bootstrap", "fetch", "p2p", "syncer", "time"}, section):
		return true
	case s.Path == "smeshery.serve-bandwidth", s.Path == "smeshery.p2p-key-file":
		return c.Main.Standalone
	case section == "recovery":
		return c.Recovery.URI == ""
	case s.Path == "main.metrics", s.Path == "main.metrics-port":
		return !c.Main.Metrics || c.Smeshery.MetricsListener != c.publicMetrics()
	case strings.HasPrefix(s.Path, "smeshery.copy-"): // no other worker could read from this one
		isOneProcess := c.Smeshery.NATS == "" && len(c.Smeshery.Targets) == 0
		return isOneProcess && c.Smeshery.WorkerListener == ""
	case s.Path == "main.pprof-listener":
		return !c.Main.PprofServer
	case s.Path == "p2p.autoscale-peers":
		return c.P2P.DisableResourceManager
	case s.Path == "p2p.p2p-metrics":
		return !c.P2P.TCP
	case strings.HasPrefix(s.Path, "p2p.relay-server."):
		return !c.P2P.RelayServer.Enable
	case strings.HasPrefix(s.Path, "smeshery.poet-") && !strings.HasPrefix(s.Path, "smeshery.poet-schedule"):
		return c.Smeshery.PoET.Listen == "" && len(c.Smeshery.Targets) == 0
	}
	return false
}
