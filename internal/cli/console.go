package cli

import (
	"github.com/smeshery/smeshery/internal/config"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

const consoleListener = "smeshery.console-listener"

// consoleConfig insists only on a port that was set, so that several nodes can share a machine.
func consoleConfig(cfg *config.Config) apigateway.ConsoleConfig {
	s := &cfg.Smeshery
	return apigateway.ConsoleConfig{
		Listener: s.ConsoleListener, AnyPort: !cfg.IsSet(consoleListener), Auth: s.ConsoleAuth,
		OperatorTokenFile: s.ConsoleOperatorToken, ViewerTokenFile: s.ConsoleViewerToken,
		Proxies: s.ConsoleProxies, UserHeader: s.ConsoleUserHeader, GroupsHeader: s.ConsoleGroupsHeader, Operators: s.ConsoleOperators,
	}
}
