package config

import (
	"slices"
	"strings"
)

// ignored are settings and sections that are accepted but have no effect here: they
// configure go-spacemesh's SQLite databases, its supervised post-service, its caches and its
// profilers, or every node derives them from others.
var ignored = []string{
	"cache.", "main.db-", "main.filelock", "main.profiler-", "main.pprof-listener", "main.pprof-block-profile", "main.pprof-mutex-profile", "main.no-main-override",
	"postservice.", "public-metrics.", "vm.", "tortoise.tortoise-enable-tracer", "tortoise.tortoise-collect-details", "tortoise.layersize",
	"hare3.log-stats", "hare4.log-stats", "smeshing.smeshing-opts.smeshing-opts-throttle",
	"smeshing.smeshing-opts.smeshing-opts-compute-batch-size",
	"smeshing.smeshing-verifying-opts.smeshing-opts-verifying-powflags", "certificate.certifythreshold", "certificate.layerbuffer", "certificate.numlayerstokeep",
	"fetch.servers-metrics", "fetch.log-peer-stats-interval", "bootstrap.interval", "bootstrap.datadir",
}

// Ignored returns the paths of settings that were set and have no effect.
func (c *Config) Ignored() (out []string) {
	for path := range c.set {
		if c.ignores(path) {
			out = append(out, path)
		}
	}
	slices.Sort(out)
	return out
}

func (c *Config) ignores(path string) bool {
	switch {
	case strings.HasPrefix(path, "$"): // a variable of another program, or one with a typo
		return true
	case strings.HasPrefix(path, "recovery."):
		return c.Recovery.URI == ""
	case path == "main.db-prune-interval":
		return false
	case path == "p2p.autoscale-peers":
		return c.P2P.DisableResourceManager
	case path == "p2p.p2p-metrics":
		return !c.P2P.EnableTCPTransport
	}
	return slices.ContainsFunc(ignored, func(p string) bool {
		return path == p || strings.HasPrefix(path, p) && (strings.HasSuffix(p, ".") || strings.HasSuffix(p, "-"))
	})
}
