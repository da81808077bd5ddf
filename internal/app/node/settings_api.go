package node

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/smeshery/smeshery/internal/app/node/datadir"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/version"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

func (c *Config) api() apigateway.Config {
	s, own, build := c.Settings, &c.Settings.Smeshery, version.Get()
	out := apigateway.Config{
		Network: c.Network, Standalone: s.Main.Standalone, Version: build.Version, Build: build.Commit,
		Schedules:      s.Schedules(),
		PublicListener: s.API.PublicListener, PublicServices: s.API.PublicServices,
		PrivateListener: s.API.PrivateListener, PrivateServices: s.API.PrivateServices,
		JSONListener: s.API.JSONListener, CORSOrigins: s.API.CORSAllowedOrigins,
		TLSCA: s.API.TLSCACert, TLSCert: s.API.TLSCert, TLSKey: s.API.TLSKey,
		PrivateAuth: own.PrivateAPIAuth, PrivateCA: own.PrivateAPICACert,
		ReceiveSize: s.API.RecvMsgSize, SendSize: s.API.SendMsgSize, PublicReceiveSize: own.APIRequestBytes,
		ConnLimits: c.connectionLimits(),
		Budget: apigateway.Budget{
			Cores: own.APICores, Requests: int64(own.APIRequestsBytes), Answers: int64(own.APIAnswersBytes),
			Streams: int64(own.APIStreams), IDs: int64(own.APIStreamIDs),
		},
		QueryTimeout: apigateway.DefaultConfig().QueryTimeout, SmesherStreamInterval: s.API.SmesherStreamInterval,
		Data:          contract.DataOptions{Dir: s.Smeshing.Opts.DataDir, MaxFileSize: s.Smeshing.Opts.MaxFileSize},
		CheckpointDir: filepath.Join(c.DataDir, "checkpoint"),
		Socket:        datadir.Socket(c.DataDir),
		Webhook: apigateway.WebhookConfig{
			URLFile: own.WebhookURLFile, Heartbeat: own.WebhookHeartbeat, HeartbeatURLFile: own.HeartbeatURLFile,
		},
		Console: apigateway.ConsoleConfig{
			Listener: own.ConsoleListener, AnyPort: s.DefaultConsole(), Auth: own.ConsoleAuth,
			OperatorTokenFile: cmp.Or(own.ConsoleOperatorToken, c.tokenFile()), ViewerTokenFile: own.ConsoleViewerToken,
			Proxies: own.ConsoleProxies, Operators: own.ConsoleOperators,
			UserHeader: own.ConsoleUserHeader, GroupsHeader: own.ConsoleGroupsHeader,
		},
	}
	if !c.tlsForPost() {
		out.TLSListener, out.TLSServices = s.API.TLSListener, s.API.TLSServices
	}
	if out.NeedsToken() {
		out.Token, out.TokenFile = c.token, c.tokenFile()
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
	return api.NeedsToken() || api.Console.NeedsToken() && api.Console.OperatorTokenFile == c.tokenFile()
}

// PrivateTokenFile is the file with the token of a live node's private API; empty if it has none.
func (c *Config) PrivateTokenFile() string { return c.api().TokenFile }
