package cli

import (
	"context"
	"fmt"
	"net"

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

// consoleAddress chooses the port for a console in another process, which retains it when it restarts.
func consoleAddress(ctx context.Context, c *apigateway.ConsoleConfig) (chosen string, err error) {
	if c.Listener == "" {
		return "", nil
	}
	err = c.Bind(func(address string) error {
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
		if err != nil {
			return err
		}
		chosen = l.Addr().String()
		return l.Close()
	})
	return chosen, err
}

func showConsole(e *env, address string) {
	if address != "" {
		fmt.Fprintf(e.stdout, "console    http://%s\n", address)
	}
}
