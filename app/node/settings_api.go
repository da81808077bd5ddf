package node

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/version"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

func (c *Config) api() apigateway.Config {
	s := c.Settings
	own := &c.Settings.Smeshery
	build := version.Get()
	out := apigateway.Config{
		Network: c.Network, Standalone: s.Main.Standalone, Version: build.Version, Build: build.Commit,
		Schedules: s.Schedules(), API: s.API.API, Gateway: own.Gateway, ConsoleAnyPort: s.DefaultConsole(),
		ConnLimits: own.Limits, Socket: datadir.Socket(c.DataDir),
		Data:  contract.DataOptions{Dir: s.Smeshing.Opts.DataDir, MaxFileSize: s.Smeshing.Opts.MaxFileSize},
		Setup: c.setup(), Replica: c.replicaName(),
		CheckpointDir: filepath.Join(c.DataDir, "checkpoint"),
	}
	out.Console.OperatorTokenFile = cmp.Or(out.Console.OperatorTokenFile, c.tokenFile())
	if c.tlsForPost() {
		out.TLSListener = ""
		out.TLSServices = nil
	}
	if out.NeedsToken() {
		out.TokenFile = c.tokenFile()
	}
	return out
}

// tlsForPost reports whether the listener with TLS belongs to activation, for post-services, and
// not to the gateway.
func (c *Config) tlsForPost() bool { return slices.Contains(c.Settings.API.TLSServices, "post") }

// tokenFile has the token that all gateways of the data directory share.
func (c *Config) tokenFile() string { return filepath.Join(c.DataDir, datadir.TokenFile) }

// needsToken reports whether the private API or the console uses tokenFile.
func (c *Config) needsToken() bool {
	api := c.api()
	consoleUsesIt := api.Pages().NeedsToken() && api.Console.OperatorTokenFile == c.tokenFile()
	return api.NeedsToken() || consoleUsesIt
}

// PrivateTokenFile is the file with the token of a live node's private API; empty if it has none.
func (c *Config) PrivateTokenFile() string { return c.api().TokenFile }
