package console

import (
	"errors"
	"fmt"
	"net"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/loopback"
)

// How users authenticate.
const (
	// AuthLocal lets the programs of the node's user read. Actions, and requests through a proxy, need a session.
	AuthLocal = "local"
	// AuthForwarded lets everyone read who reaches the listener, as through a forwarded port of a pod or a container.
	// Only a standalone network may use it with another address than loopback.
	AuthForwarded = "forwarded"
	// AuthSession requires a session, for which users enter a token.
	AuthSession = "session"
	// AuthProxy trusts the headers of a proxy that authenticates users, for example with OIDC.
	AuthProxy = "proxy"
)

// Config configures the console.
type Config struct {
	settings.Console
	// AnyPort uses a free port if the listener's port is taken.
	AnyPort bool
	// Standalone is set if the node is the whole network.
	Standalone bool
}

// readsWithoutSession reports whether requests for localhost can have the role of a viewer.
func (c *Config) readsWithoutSession() bool { return c.Auth == AuthLocal || c.Auth == AuthForwarded }

// NeedsToken reports whether OperatorTokenFile is required.
func (c *Config) NeedsToken() bool { return c.Listener != "" && c.Auth != AuthProxy }

// Validate returns the first problem. It reads no file.
func (c *Config) Validate() error {
	switch {
	case c.Listener == "", c.Auth == AuthSession:
		return nil
	case c.Auth == AuthProxy:
		if len(c.Proxies) == 0 || c.UserHeader == "" {
			return errors.New(
				"console-auth=proxy needs console-user-header and console-proxies, the networks allowed to send that " +
					"header")
		}
		_, err := c.proxies()
		return err
	case c.Auth == AuthForwarded && c.Standalone:
		return nil
	case !c.readsWithoutSession():
		return fmt.Errorf("console-auth must be local, forwarded, session or proxy, not %q", c.Auth)
	case !loopback.Is(c.Listener):
		return fmt.Errorf("console-listener: anyone who can reach %s could read the console; use a loopback address, "+
			"--console-auth=session or --console-auth=proxy", c.Listener)
	}
	return nil
}

// Bind calls listen with the address, and again with port 0 if AnyPort applies.
func (c *Config) Bind(listen func(address string) error) error {
	err := listen(c.Listener)
	if c.AnyPort && err != nil {
		host, _, _ := net.SplitHostPort(c.Listener)
		err = listen(net.JoinHostPort(host, "0"))
	}
	if err != nil {
		return fmt.Errorf("console listener: %w", err)
	}
	return nil
}

func (c *Config) proxies() (connlimit.Proxies, error) {
	proxies, err := connlimit.ParseProxies(c.Proxies)
	if err != nil {
		return nil, fmt.Errorf("console-proxies: %w", err)
	}
	return proxies, nil
}
