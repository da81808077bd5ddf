package bus_test

import (
	"net"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
)

// elsewhere names a server on loopback as if it were on another machine. Linux connects 0.0.0.0 to 127.0.0.1.
func elsewhere(p *natstest.Server) bus.Config {
	url := strings.Replace(p.URL, "127.0.0.1", "0.0.0.0", 1)
	return bus.Config{Service: contract.StateService, URL: url, Credentials: p.Credentials}
}

func TestConnect_RefusesAnotherMachineWithoutTLS(t *testing.T) {
	t.Parallel()
	p := natstest.New(t, t.TempDir())
	p.Run(t)
	eventually(t, bus.Config{Service: contract.StateService, URL: p.URL, Credentials: p.Credentials})
	cfg := elsewhere(p)
	for _, urls := range []string{cfg.URL, p.URL + "," + cfg.URL} {
		cfg.URL = urls
		_, err := bus.Connect(cfg, bus.Deps{})
		require.ErrorIs(t, err, bus.ErrUnverified)
		cfg.URL += "?tls=disable"
		require.NoError(t, eventually(t, cfg).Ready())
	}
}

func TestConnect_VerifiesAnotherMachine(t *testing.T) {
	t.Parallel()
	ca := certtest.New(t)
	ca.Addresses = []net.IP{net.IPv4zero}
	cert, key := ca.Issue(t)
	p := natstest.New(t, t.TempDir())
	p.Configure(t, "tls { cert_file: %q, key_file: %q }", cert, key)
	p.Run(t)
	cfg := elsewhere(p)
	cfg.RootCAs = ca.File
	eventually(t, cfg)
	cfg.RootCAs = ""
	_, err := bus.Connect(cfg, bus.Deps{})
	require.ErrorIs(t, err, bus.ErrUnverified)
}

func TestConnect_PrivateCA(t *testing.T) {
	t.Parallel()
	p := natstest.New(t, t.TempDir())
	ca, foreign := certtest.New(t), certtest.New(t)
	cert, key := ca.Issue(t)
	p.Configure(t, "tls { cert_file: %q, key_file: %q, ca_file: %q, verify: true }", cert, key, ca.File)
	p.Run(t)

	cfg := bus.Config{Service: contract.SupervisorAccount, URL: p.URL, Credentials: p.Credentials, RootCAs: ca.File}
	cfg.CertFile, cfg.KeyFile = ca.Issue(t)
	require.NoError(t, eventually(t, cfg).Ready())

	for what, change := range map[string]func(*bus.Config){
		"unknown authority": func(c *bus.Config) { c.RootCAs = "" },
		"other CA":          func(c *bus.Config) { c.RootCAs = foreign.File },
		"no certificate":    func(c *bus.Config) { c.CertFile, c.KeyFile = "", "" },
		"other certificate": func(c *bus.Config) { c.CertFile, c.KeyFile = foreign.Issue(t) },
		"no key":            func(c *bus.Config) { c.Credentials = "" },
	} {
		other := cfg
		change(&other)
		_, err := bus.Connect(other, bus.Deps{})
		require.Error(t, err, what)
	}
}

// With a private CA, a service does not connect to servers without TLS.
func TestConnect_RequiresTLS(t *testing.T) {
	t.Parallel()
	p := program(t)
	_, err := bus.Connect(bus.Config{
		Service: contract.StateService, URL: p.URL, Credentials: p.Credentials, RootCAs: certtest.New(t).File,
	}, bus.Deps{})
	require.ErrorContains(t, err, "secure connection not available")
}
